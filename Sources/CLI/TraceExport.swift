import Execution
import Platform
import Report

/// Sends the spans of a run to an OpenTelemetry collector, if the standard environment variables name one.
struct TraceExport {
  let url: String
  let headers: [String]
  let service: String

  init?(_ variable: (String) -> String? = Host.environment) {
    func value(_ names: String...) -> String? {
      for name in names {
        if let value = variable(name), !value.isEmpty { return value }
      }
      return nil
    }
    guard value("OTEL_SDK_DISABLED")?.lowercased() != "true", value("OTEL_TRACES_EXPORTER") != "none" else {
      return nil
    }
    if let own = value("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") {
      url = own
    } else if let all = value("OTEL_EXPORTER_OTLP_ENDPOINT") {
      url = all + (all.hasSuffix("/") ? "" : "/") + "v1/traces"
    } else {
      return nil
    }
    let pairs = value("OTEL_EXPORTER_OTLP_TRACES_HEADERS", "OTEL_EXPORTER_OTLP_HEADERS") ?? ""
    headers = pairs.split(separator: ",").compactMap { pair in
      let parts = pair.split(separator: "=", maxSplits: 1)
      return parts.count == 2
        ? "\(parts[0].filter { $0 != " " }): \(withoutPercents(parts[1].drop { $0 == " " }))" : nil
    }
    service = value("OTEL_SERVICE_NAME") ?? "belay"
  }

  /// `earlier`: how many events the journal had when this process began.
  func send(_ replay: RunLog.Replay, after earlier: Int) {
    guard let json = RunTrace(replay, after: earlier, service: service).json else { return }
    let directory = RunStore.directory
    // The spans of a large run are too long for an argument.
    let file = Path.join(directory, "spans-\(replay.start.run)-\(earlier).json")
    guard (try? replaceFile(file, with: Array(json.utf8))) != nil else { return }
    BackgroundPost(url: url, headers: headers, log: Path.join(directory, "notify.log")).send("@\(file)")
  }
}

/// Decodes `%20` and the like.
private func withoutPercents(_ text: Substring) -> String {
  var bytes: [UInt8] = []
  var rest = Array(text.utf8)[...]
  while let byte = rest.popFirst() {
    if byte == UInt8(ascii: "%"), rest.count > 1,
      let code = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
    {
      bytes.append(code)
      rest = rest.dropFirst(2)
    } else {
      bytes.append(byte)
    }
  }
  return String(decoding: bytes, as: UTF8.self)
}
