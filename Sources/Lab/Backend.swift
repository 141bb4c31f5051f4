import Model
import Platform

/// The functions that differ between the two kinds of lab.
protocol Backend: Sendable {
  var record: LabRecord { get }
  /// Starts sshd on every node and the system's service on members. Returns before they are ready.
  func start() async throws
  func condition(of node: LabRecord.Node) async -> LabCondition
  /// The result of `systemctl` with these arguments on a node; nil if the node cannot be asked.
  func systemctl(_ arguments: [String], on node: LabRecord.Node) async throws -> SubprocessResult?
  func inject(_ fault: LabFault, into node: LabRecord.Node) async throws
  /// Ends and removes everything that the lab has created outside its directory.
  func destroy() async throws
}

extension Backend {
  var nodes: [LabRecord.Node] { record.nodes }

  func injectIntoService(_ fault: LabFault, of node: LabRecord.Node) async throws {
    let arguments: [String]
    switch fault {
    case .killService: arguments = ["kill", "-s", "KILL", record.service]
    case .pauseService: arguments = ["kill", "-s", "STOP", record.service]
    case .resumeService: arguments = ["kill", "-s", "CONT", record.service]
    case .stopService: arguments = ["stop", record.service]
    case .startService: arguments = ["start", record.service]
    default:
      throw LabError(
        "a lab of this kind cannot do that", help: "run `belay lab up` as root for real machines")
    }
    guard let result = try await systemctl(arguments, on: node) else { throw notRunning(node) }
    guard result.isSuccess else {
      throw LabError(
        "`systemctl \(arguments.joined(separator: " "))` failed on \(node.name): \(lastLines(result.stderr.text))"
      )
    }
  }

  func notRunning(_ node: LabRecord.Node) -> LabError {
    LabError("\(node.name) is not running", help: "belay lab fault \(node.name) start-host")
  }
}
