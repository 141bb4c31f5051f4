internal import Glibc
package import Model
internal import Synchronization

/// A program to run on this machine, with a list of arguments. No shell reads them, unless the program is one.
package struct Subprocess: Sendable {
  /// A path, or a name to look up in this process's PATH.
  package var program: String
  package var arguments: [String]
  /// The complete environment. If nil, the program inherits that of this process.
  package var environment: [String: String]?
  package var directory: String?
  package var stdin: [UInt8]
  /// How many bytes of each stream are kept; the rest is counted and dropped.
  package var outputLimit: Int
  package var timeout: Duration
  /// If true, the program cannot open the terminal.
  package var hasOwnSession = false

  package init(
    _ program: String, _ arguments: [String] = [], environment: [String: String]? = nil,
    directory: String? = nil, stdin: [UInt8] = [], outputLimit: Int = 1 << 20,
    timeout: Duration = .seconds(60)
  ) {
    self.program = program
    self.arguments = arguments
    self.environment = environment
    self.directory = directory
    self.stdin = stdin
    self.outputLimit = outputLimit
    self.timeout = timeout
  }

  /// Lets the shell run a command line.
  package static func shell(_ command: String, timeout: Duration = .seconds(60)) -> Subprocess {
    Subprocess("/bin/sh", ["-c", command], timeout: timeout)
  }

  /// Runs the program in a process group of its own, and collects its output. Throws only if the program did not start.
  /// Cancelling the task ends the group and returns `.cancelled`.
  package func run() async throws(SubprocessFailure) -> SubprocessResult {
    let isCancelled = Atomic(false)
    let outcome = await withTaskCancellationHandler {
      await withCheckedContinuation { (continuation: CheckedContinuation<Outcome, Never>) in
        // Waiting for a process blocks a thread, and Swift's pool has too few threads for that.
        let code = onOwnThread {
          continuation.resume(
            returning: Outcome { () throws(SubprocessFailure) in
              try supervise { isCancelled.load(ordering: .acquiring) }
            })
        }
        if let code { continuation.resume(returning: .failure(failure(code, "start a thread for it"))) }
      }
    } onCancel: {
      isCancelled.store(true, ordering: .releasing)
    }
    return try outcome.get()
  }

  /// Starts a daemon that outlives this process, in a session of its own. It has no input, and both outputs are
  /// appended to `log`. Returns its process id.
  package func spawnDetached(log: String) throws(SubprocessFailure) -> Int32 {
    let null = unsafe open("/dev/null", O_RDONLY | O_CLOEXEC)
    guard null >= 0 else { throw failure(errno, "open /dev/null") }
    defer { close(null) }
    let output = unsafe open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
    guard output >= 0 else { throw failure(errno, "open its log \(log)") }
    defer { close(output) }
    let pid = try spawn(stdin: null, stdout: output, stderr: output, ownSession: true)
    // This process stays the daemon's parent. Without this wait, a daemon that ends would remain a zombie.
    _ = onOwnThread {
      var status: Int32 = 0
      while unsafe waitpid(pid, &status, 0) < 0 && errno == EINTR {}
    }
    return pid
  }

  func failure(_ code: Int32, _ act: String) -> SubprocessFailure {
    SubprocessFailure(program: program, act: act, code: code)
  }
}

private typealias Outcome = Result<SubprocessResult, SubprocessFailure>

package struct SubprocessResult: Sendable, Equatable {
  package var exit: SubprocessExit
  package var stdout: CapturedOutput
  package var stderr: CapturedOutput

  package var isSuccess: Bool { exit == .status(0) }
}

package enum SubprocessExit: Sendable, Equatable, CustomStringConvertible {
  case status(Int32)
  case signal(Int32)
  /// It timed out and its process group was ended.
  case timedOut
  /// The task was cancelled and the process group was ended.
  case cancelled

  package var description: String {
    switch self {
    case .status(let status): "status \(status)"
    case .signal(let signal): "signal \(signal)"
    case .timedOut: "timed out"
    case .cancelled: "cancelled"
    }
  }
}

/// Why a program was never started.
package struct SubprocessFailure: Error, Sendable, Equatable, CustomStringConvertible {
  package var program: String
  /// What failed, such as `start it` or `open its log …`.
  package var act: String
  /// The errno value.
  package var code: Int32

  package var isNotFound: Bool { code == ENOENT }
  package var description: String {
    "cannot run \(program): could not \(act): \(errnoText(code))"
      + (code == ENOEXEC ? " (a script must begin with a line such as #!/bin/sh)" : "")
  }
}
