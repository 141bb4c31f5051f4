import HTTP
import Hashing
import Model
import Platform

extension Flag {
  static let listen = Flag(
    name: "listen", value: "IP:PORT",
    help: "default 127.0.0.1:8437; other than loopback needs BELAY_SERVE_TOKEN")
}

extension Command {
  static let serve = Command(
    name: "serve", usage: "", summary: "show runs, queue and plans as web pages; changes nothing",
    flags: [.listen]
  ) { arguments, session in
    let address = arguments.value(.listen) ?? "127.0.0.1:8437"
    guard let parts = address.wholeMatch(of: /(.+):([0-9]+)/), let port = UInt16(parts.2) else {
      throw UsageError("--listen takes an address and a port, such as 127.0.0.1:8437 or [::1]:8437")
    }
    let gate = try WebGate(host: parts.1, token: Host.environment("BELAY_SERVE_TOKEN"))
    let site = TeamSite()
    do throws(HTTPServer.Failure) {
      let port = try HTTPServer.start(host: parts.1.filter { !"[]".contains($0) }, port: port) { request in
        var response =
          if let refusal = gate.refusal(of: request) { refusal } else { await site.page(request.query) }
        response.headers.merge(WebGate.headers) { own, _ in own }
        return response
      }
      session.say("open http://\(parts.1):\(port)/ ; Ctrl-C stops the server\n\(gate.advice)")
    } catch {
      throw Stop(.usage, "cannot listen on \(address): \(error.reason)")
    }
    while true { try await Task.sleep(for: .seconds(3600)) }
  }
}

/// Decides who gets the pages.
private struct WebGate {
  /// Hashes of the right `Authorization` headers. Comparing hashes takes a time that tells nothing about the token.
  private var keys: Set<String>?

  static let headers = [
    "Content-Type": "text/html; charset=utf-8", "Cache-Control": "no-store",
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
  ]

  init(host: Substring, token: String?) throws {
    let help = "export BELAY_SERVE_TOKEN=$(openssl rand -hex 16)"
    guard let token else {
      if Self.isLoopback(host) { return }
      throw Stop(.usage, "other machines can reach \(host), so the pages need a token", help: help)
    }
    guard token.count >= 16 else {
      throw Stop(.usage, "BELAY_SERVE_TOKEN needs at least 16 characters", help: help)
    }
    keys = Set(
      ["Bearer \(token)", "Basic \(base64Encoded(Array("belay:\(token)".utf8)))"].map { sha256($0).hex })
  }

  var advice: String {
    keys == nil
      ? "All users of this machine can read the pages. To prevent that, set BELAY_SERVE_TOKEN."
      : "Log in as the user belay, with the token as the password."
  }

  private static func isLoopback(_ host: Substring) -> Bool {
    host.wholeMatch(of: /(localhost|127(\.[0-9]+){3}|\[::1\])(:[0-9]+)?/) != nil
  }

  func refusal(of request: HTTPRequest) -> HTTPResponse? {
    if let keys, !keys.contains(sha256(request.headers["authorization"] ?? "").hex) {
      return HTTPResponse(401, advice, headers: ["WWW-Authenticate": "Basic realm=\"belay\""])
    }
    // Any web site can point its own name to 127.0.0.1, and then read the pages through the operator's browser.
    if keys == nil, !Self.isLoopback(request.headers["host"]?[...] ?? "") {
      return HTTPResponse(403, "Without BELAY_SERVE_TOKEN, the header Host must be localhost or 127.0.0.1.")
    }
    guard ["GET", "HEAD"].contains(request.method) else {
      return HTTPResponse(405, "These pages change nothing.", headers: ["Allow": "GET, HEAD"])
    }
    return request.path == "/" ? nil : HTTPResponse(404, "There is no such page.")
  }
}
