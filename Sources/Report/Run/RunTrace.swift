package import Execution
internal import Hashing
import Model
import Planning
import Platform

/// A run as OpenTelemetry spans, in the JSON form of OTLP. One span stands for the run, and one for each attempt of a
/// task or of its undo. They hold neither commands nor outputs.
package struct RunTrace {
  private let replay: RunLog.Replay
  /// How many events earlier processes of belay have written.
  private let earlier: Int
  private let service: String

  /// `earlier`: the spans of this many events are left out, because another process has sent them. All processes of a
  /// run add to the same trace.
  package init(_ replay: RunLog.Replay, after earlier: Int, service: String) {
    self.replay = replay
    self.earlier = earlier
    self.service = service
  }

  /// Nil if nothing has happened since.
  package var json: String? {
    guard earlier < replay.events.count else { return nil }
    let begin = replay.events[earlier].time
    let attempts = Attempt.all(in: replay.events).enumerated().filter { $0.element.end >= begin }
    let spans = [root(since: begin)] + attempts.map { span(of: $0.element, number: $0.offset) }
    let scope: Value = [
      "scope": ["name": "belay", "version": .string(replay.start.belay)], "spans": .array(spans),
    ]
    let all: Value = [
      "resourceSpans": [
        [
          "resource": .object(attributes(["service.name": service, "host.name": replay.start.host])),
          "scopeSpans": [scope],
        ]
      ]
    ]
    return all.json()
  }

  private func root(since begin: Timestamp) -> Value {
    let machine = replay.machine
    var span = attributes([
      "belay.run": replay.start.run.rawValue, "belay.cluster": machine.plan.cluster?.rawValue,
      "belay.operator": replay.start.operatorName, "belay.state": machine.stateText,
    ])
    if case .ended(let exit) = machine.phase {
      span["status"] = status(isGood: exit == 0, replay.summary().happened)
    }
    // The later processes of a run are parts of the first one.
    if earlier > 0 { span["parentSpanId"] = .string(id("process 0")) }
    return finish(span, "process \(earlier)", machine.plan.runbook.rawValue, begin, replay.events.last?.time)
  }

  private func span(of attempt: Attempt, number: Int) -> Value {
    let step = replay.machine.plan.step(attempt.task.step)
    var span = attributes([
      "belay.step": attempt.task.step.rawValue, "belay.title": step?.title, "belay.role": step?.role.rawValue,
      "belay.node": attempt.node?.rawValue,
    ])
    span["status"] = status(isGood: attempt.result == .done, attempt.text)
    span["parentSpanId"] = .string(id("process \(earlier)"))
    let name = (attempt.isUndo ? "undo " : "") + attempt.task.step.rawValue
    return finish(span, "attempt \(number)", name, attempt.start, attempt.end)
  }

  private func finish(
    _ span: Value.Object, _ key: String, _ name: String, _ start: Timestamp, _ end: Timestamp?
  ) -> Value {
    var span = span
    span["traceId"] = .string(String(digest("").prefix(32)))
    span["spanId"] = .string(id(key))
    span["name"] = .string(name)
    span["kind"] = 1
    span["startTimeUnixNano"] = .string("\(start.millisecondsSince1970)000000")
    span["endTimeUnixNano"] = .string("\((end ?? start).millisecondsSince1970)000000")
    return .object(span)
  }

  /// The same run always has the same ids, so a span that is sent twice is still one span.
  private func id(_ key: String) -> String { String(digest(key).prefix(16)) }

  private func digest(_ key: String) -> String {
    sha256("\(replay.start.host) \(replay.start.run) \(key)").hex
  }

  private func status(isGood: Bool, _ message: String) -> Value {
    isGood ? ["code": 1] : ["code": 2, "message": .string(message)]
  }

  private func attributes(_ values: KeyValuePairs<String, String?>) -> Value.Object {
    let list = values.compactMap { name, value in
      value.map { Value.object(["key": .string(name), "value": ["stringValue": .string($0)]]) }
    }
    return ["attributes": .array(list)]
  }
}
