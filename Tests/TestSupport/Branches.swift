private import Glibc

/// Tests all possible continuations of a moment, each in a process of its own. All start with the same memory, so the
/// common part runs only once. This is only for tests that stay on one thread to their end, such as simulations,
/// because a forked process has no other thread.
package final class Branches {
  /// The result of one branch.
  package struct Report: Hashable, Sendable {
    package var hasFailed: Bool
    package var text: String

    package init(hasFailed: Bool, text: String) {
      self.hasFailed = hasFailed
      self.text = text
    }
  }

  private struct Child {
    var process: pid_t
    var output: Int32
  }

  /// In a branch, the pipe for its reports.
  private var home: Int32?
  private var children: [Child] = []
  private var reports: [Report] = []
  /// Different in each branch.
  private(set) package var number = 0
  private var numbersGiven = 0
  /// How many branches may run beside their parent.
  private let limit = max(0, sysconf(Int32(_SC_NPROCESSORS_ONLN)) - 1)

  package init() {}

  /// True in the new branch, and false in the process that called this.
  package func branch() -> Bool {
    while children.count > limit { joinFirst() }
    var ends: [Int32] = [0, 0]
    guard unsafe pipe(&ends) == 0 else {
      reports.append(Report(hasFailed: true, text: "no pipe to a branch: error \(errno)"))
      return false
    }
    numbersGiven += 1
    let process = fork()
    guard process == 0 else {
      close(ends[1])
      if process > 0 {
        children.append(Child(process: process, output: ends[0]))
        // A branch waits for each of its own branches, because enough of them run at once already.
        if home != nil { joinFirst() }
      } else {
        close(ends[0])
        reports.append(Report(hasFailed: true, text: "no process for a branch: error \(errno)"))
      }
      return false
    }
    close(ends[0])
    if let home { close(home) }
    for child in children { close(child.output) }
    home = ends[1]
    number = number * 100 + numbersGiven
    (children, reports, numbersGiven) = ([], [], 0)
    // A branch that hangs is killed. Its exit status shows that.
    alarm(Self.timeoutSeconds)
    return true
  }

  private static let timeoutSeconds: UInt32 = 300

  /// Reports this result. A branch sends its reports to its parent and exits. The first process returns all reports.
  package func conclude(_ report: Report) -> [Report] {
    while !children.isEmpty { joinFirst() }
    reports.append(report)
    guard let home else {
      defer { reports = [] }
      return reports
    }
    for report in reports { Self.write(Self.bytes(of: report), to: home) }
    _exit(0)
  }

  // MARK: Between processes

  /// One byte for the result, then the text, then a byte that does not occur in UTF-8.
  private static func bytes(of report: Report) -> [UInt8] {
    [report.hasFailed ? 1 : 0] + report.text.utf8 + [0xFF]
  }

  private static func write(_ bytes: [UInt8], to output: Int32) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = unsafe rest.withUnsafeBytes { unsafe Glibc.write(output, $0.baseAddress, $0.count) }
      guard count > 0 || errno == EINTR else { return }
      rest = rest.dropFirst(max(0, count))
    }
  }

  private func joinFirst() {
    let child = children.removeFirst()
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      let count = unsafe buffer.withUnsafeMutableBytes {
        unsafe read(child.output, $0.baseAddress, $0.count)
      }
      guard count > 0 || count < 0 && errno == EINTR else { break }
      bytes += buffer.prefix(max(0, count))
    }
    close(child.output)
    let status = FixtureProcess.reap(child.process)
    for record in bytes.split(separator: 0xFF) {
      reports.append(
        Report(hasFailed: record.first == 1, text: String(decoding: record.dropFirst(), as: UTF8.self)))
    }
    if status != 0 { reports.append(Report(hasFailed: true, text: "a branch ended with status \(status)")) }
  }
}
