import Journal
import Platform
import TestSupport
import Testing

@Suite(.enabled(if: PostgresFixture.obstacle == nil)) struct StoreCampaign {
  private let team: Team
  private let sound: [UInt8]

  init() async throws {
    team = try Team(.postgres)
    let writing = try await Writing(new: "r1", on: team.machine("one"))
    try await writing.add("s1", "s2", "s3")
    #expect(await writing.end() == .done)
    sound = try readFile(writing.journal.path, limit: 1 << 20)
  }

  @Test func aCopyThatIsCutAtAnyByteBecomesWhole() async throws {
    let other = team.machine("other")
    try await Campaign("cut copies", ci: 100, soak: 5000).run { one in
      let count = Int.random(in: sound.indices, using: &one.random)
      try replaceFile(other.journal(of: "r1"), with: Array(sound.prefix(count)))
      try one.expect(readFile(other.journal(of: "r1"), limit: 1 << 20) == sound, "cut at \(count)")
      return "whole"
    }
  }

  @Test func aChangedByteNeverReachesACopy() async throws {
    let lines = sound.split(separator: UInt8(ascii: "\n"))
    func store(_ line: ArraySlice<UInt8>, as number: Int) throws {
      try Team.server.get().run(
        "UPDATE belay_records SET line = $line$\(String(decoding: line, as: UTF8.self))$line$ WHERE seq = \(number)",
        in: team.database ?? "")
    }
    try await Campaign("changed records", ci: 40, soak: 5000).run { one in
      let number = Int.random(in: lines.indices, using: &one.random)
      var line = lines[number]
      line[Int.random(in: line.indices, using: &one.random)] ^= 1
      try store(line, as: number)
      let copy = try readFile(team.machine("m\(one.number)").journal(of: "r1"), limit: 1 << 20)
      try store(lines[number], as: number)
      try one.expect(copy[...] == sound[..<line.startIndex], "the copy does not end before record \(number)")
      return "refused"
    }
  }
}
