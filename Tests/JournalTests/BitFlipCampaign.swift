import Glibc
import Journal
import Platform
import TestSupport
import Testing

/// Bits that flipped on the disk or on the way to it.
@Suite struct BitFlipCampaign {
  let directory = ScratchDirectory(inMemory: true)
  var path: String { directory.path(of: "j") }

  @Test("belay finds a flipped bit in any byte of a journal, and refuses that journal")
  func everyByte() async throws {
    let sound = try Sample.write(path, records: Campaign.isSoak ? 30 : 12)
    let bits = Campaign.isSoak ? 8 : 1
    try await Campaign("journal-bit-flips", ci: sound.count, soak: sound.count * 8).run { one in
      let place = one.number / bits
      // CI flips one bit in each byte, and another one from byte to byte. A soak flips all bits.
      let bit = bits == 1 ? place % 8 : one.number % bits
      var bytes = sound
      bytes[place] ^= 1 << UInt8(bit)
      let file = try FileDescriptor.open(path, O_WRONLY | O_TRUNC)
      _ = try file.write(bytes[...])
      let report = try JournalVerification.verify(path)
      try one.expect(!report.isSound, "bit \(bit) of byte \(place) flipped, and belay did not notice")
      // A defect that is only at the end looks like the torn end that a crash leaves.
      guard report.findings.contains(where: { $0.check != .tornTail }) else { return "a torn tail" }
      do {
        _ = try JournalWriter.open(path)
      } catch JournalError.damaged {
        return "refused"
      }
      throw Campaign.Failure("bit \(bit) of byte \(place) flipped, and the journal is written on")
    }
  }
}
