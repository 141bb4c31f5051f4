internal import CSSH
import Glibc
import Model
import Platform
import Transport

/// Sendable, as only the event loop uses a key once it is read.
@safe final class PrivateKey: @unchecked Sendable {
  let path: String
  let raw: ssh_key
  /// The same key with the certificate that lies beside it, as `ssh` looks for it.
  let certified: PrivateKey?
  private(set) lazy var publicHalf = unsafe base64PublicHalf(raw)

  init(path: String, owning raw: ssh_key) {
    self.path = path
    unsafe self.raw = raw
    certified = unsafe PrivateKey(certifying: raw, with: path + certificateSuffix)
  }

  private init?(certifying key: ssh_key, with file: String) {
    var certificate: ssh_key?
    guard fileKind(expandingHome(file)) == .file,
      unsafe ssh_pki_import_cert_file(expandingHome(file), &certificate) == SSH_OK,
      let certificate = unsafe certificate
    else { return nil }
    defer { unsafe ssh_key_free(certificate) }
    guard let copy = unsafe ssh_key_dup(key) else { return nil }
    guard unsafe ssh_pki_copy_cert_to_privkey(certificate, copy) == SSH_OK else {
      unsafe ssh_key_free(copy)
      return nil
    }
    path = file
    unsafe raw = copy
    certified = nil
  }

  deinit {
    unsafe ssh_key_free(raw)
  }
}

private let certificateSuffix = "-cert.pub"

/// Whether a certificate lies beside this key file, and only the OpenSSH client can log in with it: an agent may hold
/// the key.
package func certificateNeedsClient(_ path: String) -> Bool {
  guard fileKind(expandingHome(path + certificateSuffix)) == .file else { return false }
  if case .key(let key) = Identity.read(path) { return key.certified == nil }
  return true
}

/// A key file that belay cannot sign with: it is encrypted, or has only the public key.
struct LockedKey {
  var path: String
  var type: String
  var publicHalf: String
  var isEncrypted: Bool
  var problem: String
}

private func base64PublicHalf(_ key: ssh_key) -> String? {
  var text: UnsafeMutablePointer<CChar>?
  guard unsafe ssh_pki_export_pubkey_base64(key, &text) == SSH_OK, let text = unsafe text else { return nil }
  defer { unsafe ssh_string_free_char(text) }
  return unsafe String(cString: text)
}

/// A key file that the operator has decrypted.
struct UnlockedKey: Sendable {
  let key: PrivateKey
  let passphrase: String

  /// Nil if the passphrase is wrong.
  init?(_ path: String, passphrase: String) {
    var raw: ssh_key?
    let status = unsafe ssh_pki_import_privkey_file(expandingHome(path), passphrase, nil, nil, &raw)
    guard status == SSH_OK, let raw = unsafe raw else { return nil }
    key = unsafe PrivateKey(path: path, owning: raw)
    self.passphrase = passphrase
  }
}

/// An identity file: a key, or the reason why there is none.
enum Identity {
  case key(PrivateKey)
  /// Only its public key is readable. An agent may hold the key.
  case locked(LockedKey)
  case unusable(String)

  static func read(_ path: String) -> Identity {
    let file = expandingHome(path)
    guard unsafe access(file, R_OK) == 0 else {
      return .unusable("\(path) cannot be read (\(errnoText(errno)))")
    }
    // Opening a pipe would block the loop until a program writes to it, and with it every node.
    guard fileKind(file) == .file else { return .unusable("\(path) is not a file") }
    var key: ssh_key?
    var askedForPassphrase = false
    let status = unsafe withUnsafeMutablePointer(to: &askedForPassphrase) { asked in
      unsafe ssh_pki_import_privkey_file(file, nil, refusePassphrase, asked, &key)
    }
    guard status == SSH_OK, let key = unsafe key else {
      let problem =
        askedForPassphrase
        ? "\(path) is encrypted; add it to the agent with `ssh-add \(shellWord(path))` and set `agent: true`"
        : "\(path) is not a private key that libssh can read"
      // OpenSSH's own format contains the public key. For other formats, a `.pub` file has it.
      let half = [file, file + ".pub"].lazy.compactMap(readPublicHalf).first
      return half.map { half in
        .locked(
          LockedKey(
            path: path, type: half.type, publicHalf: half.base64, isEncrypted: askedForPassphrase,
            problem: problem))
      } ?? .unusable(problem)
    }
    return .key(unsafe PrivateKey(path: path, owning: key))
  }

  private static func readPublicHalf(_ file: String) -> (type: String, base64: String)? {
    guard fileKind(file) == .file else { return nil }
    var key: ssh_key?
    guard unsafe ssh_pki_import_pubkey_file(file, &key) == SSH_OK, let key = unsafe key else { return nil }
    defer { unsafe ssh_key_free(key) }
    guard let type = unsafe ssh_key_type_to_char(ssh_key_type(key)) else { return nil }
    return unsafe base64PublicHalf(key).map { (unsafe String(cString: type), $0) }
  }
}

/// Without a callback, OpenSSL would ask for the passphrase on the terminal.
private func refusePassphrase(
  prompt: UnsafePointer<CChar>?, buffer: UnsafeMutablePointer<CChar>?, count: Int, echo: Int32, verify: Int32,
  context: UnsafeMutableRawPointer?
) -> Int32 {
  unsafe context?.assumingMemoryBound(to: Bool.self).pointee = true
  return -1
}

/// Key files and known_hosts files, read once for all nodes.
final class Credentials {
  private var identities: [String: Identity] = [:]
  private var knownHosts: [[String]: KnownHosts] = [:]
  private var agents: [String: Agent] = [:]
  /// Keys that the operator has unlocked.
  private var unlocked: [String: PrivateKey] = [:]

  func keep(_ key: PrivateKey) { unlocked[key.path] = key }

  func identity(_ path: String) -> Identity {
    if let key = unlocked[path] { return .key(key) }
    if let known = identities[path] { return known }
    let identity = Identity.read(path)
    identities[path] = identity
    return identity
  }

  func agent(_ path: String) -> Agent {
    if let known = agents[path] { return known }
    let agent = Agent(path: path)
    agents[path] = agent
    return agent
  }

  func hostKeys(for endpoint: SSHEndpoint) throws(TransportFailure) -> [KnownHostKey] {
    let hosts = try hosts(of: endpoint)
    let keys = hosts.keys(for: endpoint.knownHostsName)
    guard keys.allSatisfy(\.isRevoked), let name = endpoint.nameWithoutPort else { return keys }
    return keys
      + hosts.keys(for: name).map { key in
        var key = key
        key.isForAnotherPort = true
        return key
      }
  }

  /// Whether known_hosts names an authority that may have signed the node's host key.
  func hasAuthority(for endpoint: SSHEndpoint) -> Bool {
    guard let hosts = try? hosts(of: endpoint), hosts.hasAuthorities else { return false }
    return hosts.hasAuthority(for: endpoint.knownHostsName)
      || endpoint.nameWithoutPort.map(hosts.hasAuthority) == true
  }

  /// A missing file counts as empty.
  func hosts(of endpoint: SSHEndpoint) throws(TransportFailure) -> KnownHosts {
    if let known = knownHosts[endpoint.knownHostsFiles] { return known }
    var read = KnownHosts()
    for file in endpoint.knownHostsFiles where file != "/dev/null" {
      do {
        read.add(try readFile(expandingHome(file), limit: 64 << 20), file: file)
      } catch {
        if error.isNotFound || error.code == ENOTDIR { continue }
        throw endpoint.failure(
          .configuration, "cannot read the known_hosts file \(file): \(error.reason)",
          help: "without it no host key can be trusted; make it a readable file")
      }
    }
    knownHosts[endpoint.knownHostsFiles] = read
    return read
  }

  /// The next connection reads the files again: the operator may have repaired them by then.
  func forget() {
    identities = [:]
    knownHosts = [:]
  }
}
