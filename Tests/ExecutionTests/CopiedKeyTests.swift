import Execution
import Model
import Platform
import TestSupport
import Testing

@Suite struct CopiedKeyTests {
  @Test(
    "a copy makes no private key readable for all",
    arguments: [
      ("CERTIFICATE", "644", ExitCode.refused), ("CERTIFICATE", "600", .done), ("", "644", .done),
      ("", "", .refused),
    ])
  func keyInACertificate(beside: String, oldMode: String, end: ExitCode) async throws {
    let scratch = ScratchDirectory()
    let source = scratch.path(of: "n1.crt")
    try replaceFile(source, with: Array("-----BEGIN \(beside)-----\n-----BEGIN PRIVATE KEY-----\n".utf8))
    let bench = try Bench("copy: { act: Copy, at: n1, copy: { from: \(source), path: \"${here.home}/f\" } }")
    let machine = try #require(bench.machines[NodeName("n1")])
    if !oldMode.isEmpty { _ = try await machine.run("printf old > f && chmod \(oldMode) f") }
    #expect(try await bench.start(bench.transport(), plan: bench.survey(bench.transport())) == end)
    #expect((machine.text("f")?.contains("KEY") == true) == (end == .done))
  }
}
