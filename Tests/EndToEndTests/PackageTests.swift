import Model
import Platform
import TestSupport
import Testing

@Suite struct PackageTests {
  /// A debug build needs Swift's libraries. `make deb` makes the same checks of a release build, without them.
  @Test func thePackageRunsWhereOnlyItsDependenciesAre() async throws {
    let scratch = ScratchDirectory()
    func run(_ program: String, _ words: [String]) async throws -> String {
      let path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
      let result = try await Subprocess(
        program, words, environment: ["PATH": path, "HOME": scratch.path],
        directory: BelayProgram.packageRoot, timeout: .seconds(300)
      ).run()
      try #require(
        result.isSuccess, "\(program) \(words): \(result.exit) \(result.stdout.text) \(result.stderr.text)")
      return result.stdout.text
    }
    let made = try await run("scripts/make-deb", [BuiltPrograms.belay, scratch.path(of: "deb")])
    let deb = try #require(made.split(separator: "\n").last.map(String.init))
    // This tag is about the path to those libraries.
    let suppressed = ["--suppress-tags", "custom-library-search-path"]
    _ = try await run("lintian", ["--fail-on", "error"] + suppressed + [deb])

    let libraries = try await run("ldd", [BuiltPrograms.belay]).matches(of: #/=> (/\S+/swift/\S+)/#)
      .map { String($0.output.1) }
    let tried = try await run("scripts/try-deb", [deb] + libraries)
    for text in ["belay ", "etcd/add-node", "cluster main of etcd with 2 members", "192.0.2.13  spare"] {
      #expect(tried.contains(text), "\(tried)")
    }

    let root = scratch.path(of: "root")
    _ = try await run("dpkg-deb", ["-x", deb, root])
    let page = try await run("man", ["-l", "\(root)/usr/share/man/man1/belay.1.gz"])
    #expect(page.contains("belay exec CLUSTER|NODE... -- COMMAND"), "\(page)")
    #expect(page.contains("--require-approval"), "\(page)")
    for file in [
      "bash-completion/completions/belay", "zsh/vendor-completions/_belay",
      "fish/vendor_completions.d/belay.fish",
    ] { #expect(try FixtureFiles.read("\(root)/usr/share/\(file)").contains("doctor"), "\(file)") }
  }
}
