import Expressions
import Loading
import Model
import Platform
import Testing

/// The shipped `view:` of etcd, on answers that a lab gives only by chance.
@Suite struct EtcdViewTests {
  private func view(id: UInt64, leader: UInt64, errors: String = "[]") throws -> Value {
    let library = RunbookLibrary(directories: [Path.normalized("../../../runbooks", from: #filePath)])
    let system = try #require(library.loadRunbook("etcd/diagnose", clusters: nil).value?.system)
    let facts: Value = [
      "MemberID": .string("\(id)"), "Leader": .string("\(leader)"), "RaftTerm": "2", "RaftIndex": "11",
      "Errors": .string(errors),
    ]
    let url: Value = "http://10.0.0.1:2380"
    return try Query.compile(system.observe.view.text).firstValue(
      ["facts": facts, "list": [["id": .string(String(id, radix: 16)), "peer_url": url]]],
      ["node": ["peer_url": url]])
  }

  @Test(arguments: [1, 0xffff_ffff, 0x1_0000_0000, 0x20_0000_0000_0001, 0x8000_0000_0000_0000, UInt64.max])
  func idsKeepAllTheirDigits(id: UInt64) throws {
    let (view, hexadecimal) = (try view(id: id, leader: id), Value.string(String(id, radix: 16)))
    #expect(view["self"] == hexadecimal && view["leader"] == hexadecimal)
  }

  @Test func aMissingLeaderIsNoAlarm() throws {
    let errors = "[etcdserver: no leader memberID:8 alarm:NOSPACE  memberID:7 alarm:CORRUPT ]"
    let view = try view(id: 7, leader: 0, errors: errors)
    #expect(view["leader"] == .null)
    #expect(view["own"]?["alarms"] == "memberID:7 alarm:CORRUPT, memberID:8 alarm:NOSPACE")
  }
}
