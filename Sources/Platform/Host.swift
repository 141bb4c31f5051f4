internal import Glibc

/// This machine, this process and its user.
package enum Host {
  package static var name: String {
    unsafe withUnsafeTemporaryAllocation(of: CChar.self, capacity: 256) { buffer in
      // The buffer has one byte more than `gethostname` may fill: a name that was cut has no final NUL.
      unsafe buffer.initialize(repeating: 0)
      guard let start = buffer.baseAddress, unsafe gethostname(start, buffer.count - 1) == 0 else {
        return "localhost"
      }
      return unsafe String(cString: start)
    }
  }

  package static var processID: Int32 { getpid() }
  package static var isRoot: Bool { geteuid() == 0 }

  /// The login name of the user of this process. Under `sudo`, it is the user who called `sudo`.
  package static var userName: String {
    if isRoot, let caller = environment("SUDO_USER"), !caller.isEmpty { return caller }
    return unsafe passwordEntry { unsafe $0.pw_name } ?? "uid \(getuid())"
  }

  /// The running program's own file.
  package static var executablePath: String? {
    var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
    #if os(Linux)
      let count = unsafe readlink("/proc/self/exe", &buffer, buffer.count)
      guard count > 0 else { return nil }
    #else
      var size = UInt32(buffer.count)
      guard unsafe _NSGetExecutablePath(&buffer, &size) == 0 else { return nil }
      let count = unsafe strlen(buffer)
    #endif
    return String(decoding: buffer.prefix(count).map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  package static var homeDirectory: String? {
    if let home = environment("HOME"), Path.isAbsolute(home) { return home }
    return loginDirectory
  }

  /// The home directory that the system has for the user. OpenSSH uses it, and ignores HOME.
  package static var loginDirectory: String? { unsafe passwordEntry { unsafe $0.pw_dir } }

  package static func environment(_ name: String) -> String? {
    guard let value = unsafe getenv(name) else { return nil }
    return unsafe String(cString: value)
  }

  /// The whole environment.
  package static var variables: [String: String] {
    var variables: [String: String] = [:]
    var entry = unsafe environ
    while let text = unsafe entry.pointee {
      let parts = unsafe String(cString: text).split(
        separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { variables[String(parts[0])] = String(parts[1]) }
      unsafe entry += 1
    }
    return variables
  }

  /// Reads a variable and removes it from the environment of the programs that belay starts. Call this before another
  /// thread reads the environment.
  package static func takeEnvironment(_ name: String) -> String? {
    defer { unsafe unsetenv(name) }
    return environment(name)
  }

  private static func passwordEntry(_ field: (passwd) -> UnsafeMutablePointer<CChar>?) -> String? {
    unsafe withUnsafeTemporaryAllocation(of: CChar.self, capacity: 16_384) { buffer in
      var entry = unsafe passwd()
      var found: UnsafeMutablePointer<passwd>?
      guard let start = buffer.baseAddress,
        unsafe getpwuid_r(getuid(), &entry, start, buffer.count, &found) == 0,
        unsafe found != nil, let text = unsafe field(entry)
      else { return nil }
      return unsafe String(cString: text)
    }
  }
}

/// Random bytes from the kernel, so that each run gets its own name.
package func randomBytes(_ count: Int) -> [UInt8] {
  var generator = SystemRandomNumberGenerator()
  return (0..<max(0, count)).map { _ in generator.next() }
}

/// A random name from the kernel's generator.
package func randomHex(digits: Int) -> String {
  (0..<digits).map { _ in String(Int.random(in: 0..<16), radix: 16) }.joined()
}
