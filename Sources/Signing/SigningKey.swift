internal import Model
internal import Platform

/// A public key as a line of a `.pub` file.
package struct PublicKey: Hashable, Sendable {
  package var type: String
  /// In base64.
  package var key: String
  package var comment: String

  package init?(_ line: String) {
    let words = line.split(separator: " ", maxSplits: 2).map(String.init)
    guard words.count >= 2, words[1].hasPrefix("AAAA") else { return nil }
    type = words[0]
    key = words[1]
    comment = words.count > 2 ? words[2] : ""
  }

  var line: String { "\(type) \(key)" }
}

/// A key to sign with, and its names in the allowed-signers file.
package struct SigningKey: Hashable, Sendable {
  package var publicKey: PublicKey
  /// Nil if only the agent has the key.
  package var path: String?
  package var principals: [String] = []

  package var label: String { path ?? "the agent's \(publicKey.type) key \(publicKey.comment)" }
  /// The signer's name in plans.
  package var person: String { principals.first ?? label }
}

extension SigningKey {
  /// Chooses the named key. Without a name, chooses a key that may sign, from the agent or the usual files.
  package static func choose(named: String?, allowed: AllowedSigners) async throws(SSHKeygen.Problem)
    -> SigningKey
  {
    if let named { return try key(at: named).withNames(from: allowed) }
    var fitting: [SigningKey] = []
    for key in await ownKeys() where !allowed.entries(of: key.publicKey.key).isEmpty {
      fitting.append(try key.withNames(from: allowed))
    }
    guard let first = fitting.first else {
      throw SSHKeygen.Problem(
        "neither your agent nor ~/.ssh holds a key that \(allowed.path) lets sign",
        help: "name one with --key FILE, or have yours added to \(allowed.path)")
    }
    guard fitting.allSatisfy({ $0.principals == first.principals }) else {
      let people = fitting.map { "\($0.person) (\($0.label))" }.joined(separator: ", ")
      throw SSHKeygen.Problem(
        "you hold keys of more than one signer: \(people)",
        help: "say whose with --key FILE; a public key from `ssh-add -L` in a file will do")
    }
    return first
  }

  /// Chooses the operator's key if no list says who may sign: the named key, otherwise the only one there is.
  package static func choose(named: String?) async throws(SSHKeygen.Problem) -> SigningKey {
    if let named { return try Self.key(at: named) }
    let found = await ownKeys()
    guard let key = found.first else {
      throw SSHKeygen.Problem(
        "neither your agent nor ~/.ssh holds an SSH key to sign with", help: "name one with --key FILE")
    }
    guard found.count == 1 else {
      throw SSHKeygen.Problem(
        "you hold more than one key: \(found.map(\.label).joined(separator: ", "))",
        help: "say which with --key FILE; a public key from `ssh-add -L` in a file will do")
    }
    return key
  }

  private func withNames(from allowed: AllowedSigners) throws(SSHKeygen.Problem) -> SigningKey {
    let entries = allowed.entries(of: publicKey.key)
    let principals = entries.flatMap(\.principals)
    guard let entry = entries.first else {
      throw SSHKeygen.Problem(
        "\(label) is not in \(allowed.path), so its signature would not count",
        help: "have a line added there: YOUR-NAME \(publicKey.line)")
    }
    if let pattern = principals.first(where: { !namesOnePerson($0) }) {
      throw SSHKeygen.Problem(
        "\(allowed.path):\(entry.line) names the signer by the pattern \(pattern), which does not name one person",
        help: "write a line with one name for each key")
    }
    return SigningKey(publicKey: publicKey, path: path, principals: principals)
  }

  private static func key(at path: String) throws(SSHKeygen.Problem) -> SigningKey {
    let key = try read(path.hasSuffix(".pub") ? path : path + ".pub")
    do {
      return SigningKey(publicKey: key, path: Path.normalized(path, from: try currentDirectory()))
    } catch { throw SSHKeygen.Problem(error.description) }
  }

  /// The keys of the agent, then those in the usual files, each once.
  private static func ownKeys() async -> [SigningKey] {
    var seen: Set<String> = []
    return (await agentKeys() + usualKeys()).filter { seen.insert($0.publicKey.key).inserted }
  }

  private static func agentKeys() async -> [SigningKey] {
    guard Host.environment("SSH_AUTH_SOCK") != nil else { return [] }
    let result = try? await Subprocess("ssh-add", ["-L"], timeout: .seconds(10)).run()
    let lines = result?.stdout.text.split(whereSeparator: \.isNewline) ?? []
    return lines.prefix(100).compactMap { PublicKey(String($0)) }.map { SigningKey(publicKey: $0) }
  }

  private static func usualKeys() -> [SigningKey] {
    guard let home = Host.homeDirectory else { return [] }
    return ["id_ed25519", "id_ecdsa", "id_rsa"].compactMap { name in
      let path = Path.join(home, ".ssh/\(name)")
      return (try? read(path + ".pub")).map { SigningKey(publicKey: $0, path: path) }
    }
  }

  private static func read(_ path: String) throws(SSHKeygen.Problem) -> PublicKey {
    let text: String
    do {
      text = try readText(path, limit: 1 << 16)
    } catch {
      throw SSHKeygen.Problem(
        error.description, help: "its public part is written by: ssh-keygen -y -f KEY > KEY.pub")
    }
    guard let key = text.split(whereSeparator: \.isNewline).first.flatMap({ PublicKey(String($0)) }) else {
      throw SSHKeygen.Problem("\(path) is not an OpenSSH public key")
    }
    return key
  }
}
