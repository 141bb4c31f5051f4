internal import CHTTP
internal import Glibc
internal import Synchronization

package struct HTTPRequest: Sendable {
  package var method: String
  package var path: String
  /// Names are in lower case, here and in `headers`.
  package var query: [String: String]
  package var headers: [String: String]
}

package struct HTTPResponse: Sendable {
  package var status: UInt32
  package var headers: [String: String]
  package var body: String

  package init(_ status: UInt32, _ body: String, headers: [String: String] = [:]) {
    (self.status, self.body, self.headers) = (status, body, headers)
  }
}

/// A web server on libmicrohttpd. It answers one request at a time, reads no request bodies, and ends with the process.
package final class HTTPServer: Sendable {
  package typealias Handler = @Sendable (HTTPRequest) async -> HTTPResponse

  package struct Failure: Error { package var reason: String }

  private let handler: Handler
  private let turn = Mutex(())
  private let response = Mutex<HTTPResponse?>(nil)

  private init(_ handler: @escaping Handler) { self.handler = handler }

  /// Returns the port. With port 0, the system chooses one.
  package static func start(host: String, port: UInt16, _ handler: @escaping Handler) throws(Failure)
    -> UInt16
  {
    var port = port
    let problem = unsafe belay_http_start(
      host, &port,
      { context, connection, path, method, _, _, _, _ in
        guard let context = unsafe context, let path = unsafe path, let method = unsafe method else {
          return .NO
        }
        let request = unsafe HTTPRequest(
          method: String(cString: method), path: String(cString: path),
          query: values(.GET_ARGUMENT_KIND, of: connection), headers: values(.HEADER_KIND, of: connection))
        return unsafe send(
          Unmanaged<HTTPServer>.fromOpaque(context).takeUnretainedValue().answer(request), to: connection)
      }, Unmanaged.passRetained(HTTPServer(handler)).toOpaque())
    if let problem = unsafe problem { throw Failure(reason: unsafe String(cString: problem)) }
    return port
  }

  /// Blocks the thread of the request's connection.
  private func answer(_ request: HTTPRequest) -> HTTPResponse {
    turn.withLock { _ in
      Task.detached { [self] in
        let answer = await handler(request)
        response.withLock { $0 = answer }
      }
      while true {
        if let answer = response.withLock({ $0.take() }) { return answer }
        usleep(2_000)
      }
    }
  }
}

private func values(_ kind: MHD_ValueKind, of connection: OpaquePointer?) -> [String: String] {
  var found: [String: String] = [:]
  unsafe withUnsafeMutablePointer(to: &found) { found in
    unsafe belay_http_values(
      connection, kind,
      { found, _, name, value in
        guard let name = unsafe name else { return .YES }
        unsafe found?.assumingMemoryBound(to: [String: String].self).pointee[
          String(cString: name).lowercased()] =
          value.map { unsafe String(cString: $0) } ?? ""
        return .YES
      }, found)
  }
  return found
}

private func send(_ answer: HTTPResponse, to connection: OpaquePointer?) -> MHD_Result {
  guard let response = unsafe belay_http_response(answer.body, answer.body.utf8.count) else { return .NO }
  for (name, value) in answer.headers { unsafe belay_http_header(response, name, value) }
  return unsafe belay_http_send(connection, answer.status, response)
}
