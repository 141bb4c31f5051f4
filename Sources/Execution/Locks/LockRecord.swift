package import Model

/// One node's record of a cluster's lock.
package struct LockRecord: Hashable, Sendable {
  /// 0 if the cluster was never locked.
  package var token = 0
  /// Nil after a release. The token stays.
  package var run: RunID?
  /// Seconds until the heartbeat expires, by the node's own clock. An expired lock is not free.
  package var leaseSeconds = 0
  package var note = LockNote()
}

/// Who took or released the lock. Nodes store this text and never parse it.
package struct LockNote: Hashable, Sendable {
  package var by: String
  package var host: String
  package var processID: Int?
  package var since: String
  /// The run that has, or had, the lock.
  package var run: String
  /// The operator's reason for `belay unlock`; nil for a run.
  package var because: String?

  package init(
    by: String = "", host: String = "", processID: Int? = nil, since: String = "", run: String = "",
    because: String? = nil
  ) {
    self.by = by
    self.host = host
    self.processID = processID
    self.since = since
    self.run = run
    self.because = because
  }

  /// One line of JSON, which escapes line breaks.
  var text: String {
    var fields: Value.Object = [
      "by": .string(by), "host": .string(host), "since": .string(since), "run": .string(run),
    ]
    if let processID { fields["pid"] = .number(Double(processID)) }
    if let because { fields["because"] = .string(because) }
    return Value.object(fields).json()
  }

  /// An unreadable note leaves the fields empty. The token beside it still counts.
  init(text: String) {
    let fields = try? JSONReader.parse(text)
    self.init(
      by: fields?["by"]?.stringValue ?? "", host: fields?["host"]?.stringValue ?? "",
      processID: fields?["pid"]?.intValue, since: fields?["since"]?.stringValue ?? "",
      run: fields?["run"]?.stringValue ?? "", because: fields?["because"]?.stringValue)
  }
}
