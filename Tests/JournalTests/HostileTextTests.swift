import Journal
import Model
import Platform
import TestSupport
import Testing

@Suite struct HostileTextTests {
  let directory = ScratchDirectory()

  /// Guarantee 12: nothing a node prints can move the cursor, colour or forge a line in the journal.
  @Test func aRecordIsOneLineOfHarmlessCharactersWhateverANodePrinted() throws {
    let path = directory.path(of: "j")
    let everyByte = (0...255).map { UInt8($0) }
    let forged = Array("\n{\"seq\":1,\"time\":\"x\"}\r\n\u{1B}[2J\u{1B}]0;title\u{7}".utf8)
    let tricks = Array(
      "\u{85}\u{9B}31m\u{2028}\u{2029}\u{202E}\u{2066}\u{FEFF}\u{200F}\u{E0041}\u{AD}\u{7F}\u{0}".utf8)
    let writer = try JournalWriter.create(path, binding: [:])
    for bytes in [everyByte, forged, tricks] {
      let output: Value = ["text": .string(String(decoding: bytes, as: UTF8.self))]
      try writer.append(
        JournalEntry(kind: "output", data: ["stdout": output, String(decoding: bytes, as: UTF8.self): 1]))
    }
    let bytes = try readFile(path, limit: 1 << 20)
    #expect(bytes.count { $0 == UInt8(ascii: "\n") } == 4)
    let text = String(decoding: bytes, as: UTF8.self)
    let harmful = text.unicodeScalars.filter { scalar in
      scalar != "\n"
        && [.control, .format, .lineSeparator, .paragraphSeparator].contains(
          scalar.properties.generalCategory)
    }
    #expect(harmful.isEmpty)
    let contents = try JournalReader.read(path)
    #expect(
      contents.records[2].data["stdout"]?["text"]?.stringValue == String(decoding: forged, as: UTF8.self))
    #expect(
      contents.records[3].data["stdout"]?["text"]?.stringValue == String(decoding: tricks, as: UTF8.self))
  }
}
