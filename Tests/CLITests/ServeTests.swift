import Model
import Platform
import TestSupport
import Testing

@Suite(.enabled(if: WorkerBench.isPossible)) struct ServeTests {
  /// Returns the URL.
  private func serve(_ bench: WorkerBench, variables: [String] = []) async throws -> String {
    try bench.start("web", ["serve", "--listen", "127.0.0.1:0"], variables: variables)
    try await bench.wait { bench.text("web.log").contains("Ctrl-C") }
    return String(try #require(bench.text("web.log").firstMatch(of: /http:\S+/)).0)
  }

  /// With the status line and the headers.
  private func get(_ words: String...) async throws -> String {
    try await Subprocess("curl", ["-gis", "--noproxy", "*"] + words).run().stdout.text
  }

  @Test func showsWhatWaitsAndWhatRuns() async throws {
    let bench = try WorkerBench()
    let run = try await bench.heldRun()
    let next = try await bench.queue(["run", "solo/mark", "--yes"], variables: ["SUDO_USER": "<script>"])
    try await bench.team.plan("--save")
    let url = try await serve(bench)
    let list = try await get(url)
    for text in ["?run=\(run)", "running on", "waits for a worker", "needs 1 more approval"] {
      #expect(list.contains(text))
    }
    #expect(!list.contains("<script"))
    let name = String(try #require(list.firstMatch(of: /belay approve ([^<]+)/)).1)
    let plan = try await get(url + (try #require(list.firstMatch(of: /\?plan=[^"]+/)).0))
    #expect(plan.contains("Plan: mark") && plan.contains("belay approve \(name)"))
    #expect(try await get("\(url)?run=\(next)").contains("Plan: solo/mark"))
    let live = try await get("\(url)?run=\(run)")
    #expect(
      live.contains("Refresh: 5") && live.contains("waiting free") && !live.contains("belay resume"),
      "\(live)")

    let browser = try HeadlessBrowser()
    let file = try bench.scratch.write(String(list.drop { $0 != "<" }), to: "list.html")
    for (width, isDark) in [(360, false), (800, true), (1400, false)] {
      let look = try browser.look(at: file, width: width, isDark: isDark)
      #expect(
        look.scrollWidth <= width && look.barriers == [] && look.requests == [] && look.complaints == [])
    }

    let digest = try await bench.team.digest()
    #expect(
      try await bench.belay(
        as: "bob", "approve", name, "--key", bench.team.keyFile("bob"), "--digest", digest
      ).exit == 0)
    #expect(try await !get(url).contains("belay approve"))
    try bench.release()
    try await bench.wait { try await bench.standing(of: next) == "done" }
    let report = try await get("\(url)?run=\(run)")
    #expect(report.contains("Done.") && !report.contains("Refresh"))
    let older = try await get("\(url)?before=\(next)&cluster=c1")
    #expect(older.contains(run) && !older.contains(next))
    #expect(try await get("\(url)?run=../../w1/runs/\(run)").hasPrefix("HTTP/1.1 404"))
    #expect(try await get("\(url)?plan=the.plan").hasPrefix("HTTP/1.1 404"))
    #expect(try await get(url, "-d", "x").hasPrefix("HTTP/1.1 405"))
    #expect(try await get(url, "-H", "Host: 127.0.0.1.example.org").hasPrefix("HTTP/1.1 403"))
  }

  @Test func otherMachinesNeedTheToken() async throws {
    let bench = try WorkerBench(store: "postgres://127.0.0.1:1/none")
    #expect(try await bench.belay("serve", "--listen", "0.0.0.0:0").err.contains("need a token"))
    #expect(try await bench.belay(["serve"], variables: ["BELAY_SERVE_TOKEN": ""]).exit == 2)
    let token = "0123456789abcdef"
    let url = try await serve(bench, variables: ["BELAY_SERVE_TOKEN=\(token)"])
    #expect(try await get(url).hasPrefix("HTTP/1.1 401"))
    #expect(try await get(url, "-u", "belay:\(token)0").hasPrefix("HTTP/1.1 401"))
    #expect(try await get(url, "-u", "belay:\(token)").hasPrefix("HTTP/1.1 200"))
    #expect(try await get(url, "--oauth2-bearer", token).contains("The store fails"))
    #expect(
      try await bench.belay("serve", "--listen", String(url.dropFirst(7).dropLast())).err.contains(
        "already in use"))
  }
}
