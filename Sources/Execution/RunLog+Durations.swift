package import Model
import Planning
import Platform

extension RunLog.Replay {
  /// The seconds that each finished step took, from its first intent to its last outcome. Leaves out a task that was
  /// running when belay ended, since its time would include the wait for the resume. Leaves out a step if the clock
  /// went back.
  package var stepDurations: [StepID: Double] {
    var started: [TaskKey: Timestamp] = [:]
    var spans: [StepID: (from: Timestamp, to: Timestamp)] = [:]
    for (time, event) in events {
      switch event {
      case .intended(let task, _, _, _): started[task] = started[task] ?? time
      case .resumed: started = [:]
      case .finished(let task, .done, _):
        guard let start = started[task] else { continue }
        let span = spans[task.step] ?? (start, time)
        spans[task.step] = (min(span.from, start), max(span.to, time))
      default: continue
      }
    }
    let done = Set(
      machine.plan.steps.filter { $0.taskKeys.allSatisfy { machine.tasks[$0] == .done } }.map(\.id))
    return spans.filter { done.contains($0.key) && $0.value.from <= $0.value.to }.mapValues { span in
      Double(span.to.millisecondsSince1970 - span.from.millisecondsSince1970) / 1000
    }
  }
}
