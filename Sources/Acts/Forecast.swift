package import Model

/// Files and services as they are now, and as the acts planned so far will leave them.
package struct Forecast {
  let now: [NodeProbe: ProbeResult]
  private(set) var changed: [NodeProbe: ProbeResult] = [:]

  package init(from now: [NodeProbe: ProbeResult]) { self.now = now }

  package mutating func apply(_ act: some PlannedAct, on node: NodeName) {
    for (probe, result) in act.stateAfter { changed[NodeProbe(probe, on: node)] = result }
  }
}
