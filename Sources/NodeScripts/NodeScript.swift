import Model

/// A shell program that runs on nodes. Each is a file beside this one, and is compiled into belay.
package struct NodeScript: Sendable {
  package static let checkup = Self(PackageResources.checkup_sh)
  package static let file = Self(PackageResources.file_sh)
  package static let limit = Self(PackageResources.limit_sh)
  package static let lock = Self(PackageResources.lock_sh)
  package static let move = Self(PackageResources.move_sh)
  package static let receipt = Self(PackageResources.receipt_sh)
  package static let service = Self(PackageResources.service_sh)
  package static let path = Self(PackageResources.path_sh)
  package static let port = Self(PackageResources.port_sh)
  package static let user = Self(PackageResources.user_sh)
  package static let wipe = Self(PackageResources.wipe_sh)

  /// The text is long and sent with every act, so it is quoted only once.
  private let call: String

  private init(_ file: [UInt8]) {
    call = "sh -c \(shellQuoted(Self.lines(file).joined(separator: "\n"))) belay"
  }

  /// Runs the program with the node's `sh`. Each argument arrives as one word.
  package func command(_ arguments: [String]) -> String {
    ([call] + arguments.map { shellQuoted($0) }).joined(separator: " ")
  }

  /// Without comments, and with the files that it includes.
  private static func lines(_ file: [UInt8]) -> [Substring] {
    String(decoding: file, as: UTF8.self).split(separator: "\n").flatMap { line in
      switch line {
      case ". ./measured.sh": lines(PackageResources.measured_sh)
      case ". ./record.sh": lines(PackageResources.record_sh)
      case ". ./state.sh": lines(PackageResources.state_sh)
      case ". ./unused.sh": lines(PackageResources.unused_sh)
      default: line.drop { $0 == " " }.hasPrefix("#") ? [] : [line]
      }
    }
  }
}
