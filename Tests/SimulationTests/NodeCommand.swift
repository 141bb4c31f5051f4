@testable import Execution
import Model
import Transport

/// A command for a node, parsed without a shell.
enum NodeCommand {
  case receipt(ReceiptOrder)
  /// Asks for the node's view of the cluster.
  case view
  case check(String)
  case other(String)

  init(_ request: CommandRequest) {
    if let order = ReceiptOrder(request) {
      self = .receipt(order)
    } else if request.command == "sim view" {
      self = .view
    } else if let text = Self.check(in: request.command) {
      self = .check(text)
    } else {
      self = .other(request.command)
    }
  }

  /// Marks a check. In shipped runbooks the original command follows it.
  static let checkMark = ": sim check "

  private static func check(in command: String) -> String? {
    if command.hasPrefix("sim check ") { return command }
    guard command.hasPrefix(checkMark) else { return nil }
    return String(command.dropFirst(2).prefix { $0 != "\n" })
  }

  var late: NodeCommand {
    guard case .receipt(var order) = self else { return self }
    order.isLate = true
    return .receipt(order)
  }
}

/// The arguments of the receipt script.
struct ReceiptOrder {
  enum Verb: String { case run, ask, forget }

  var verb: Verb
  var run: String
  var name: String
  var attempt = 1
  var command: String
  var timeoutSeconds: Int
  var stdin: [UInt8]
  /// Started late, from a dead connection.
  var isLate = false

  var key: String { "\(run)/\(name)" }
  /// From the receipt's name: `step.index`, optionally with `.retry.n` or `.undo.n`.
  private(set) var step = ""
  private(set) var index = 0
  private(set) var isUndo = false

  /// The same for all attempts and for the undo.
  var taskText: String { "\(step).\(index)" }
  var startText: String { isUndo ? "\(taskText) undo" : taskText }

  private mutating func readName() {
    var words = name.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    if words.count > 3, ["undo", "retry"].contains(words[words.count - 2]) {
      isUndo = words[words.count - 2] == "undo"
      words.removeLast(2)
    }
    index = words.popLast().flatMap { Int($0) } ?? 0
    step = words.joined(separator: ".")
  }

  /// The start of every receipt command: the shell and its script.
  private static let prefix: String = {
    let ask = Receipt(run: RunID("r"), name: "n").askCommand
    return String(ask.dropLast(" 'ask' 'r' 'n' '1'".count))
  }()

  init?(_ request: CommandRequest) {
    guard request.command.hasPrefix(Self.prefix) else { return nil }
    let words = shellWords(request.command.utf8.dropFirst(Self.prefix.utf8.count))
    guard words.count >= 2, let verb = Verb(rawValue: words[0]) else { return nil }
    self.verb = verb
    run = words[1]
    (name, command, timeoutSeconds) = ("-", "", 0)
    if verb != .forget {
      guard words.count >= 4, let number = Int(words[3]) else { return nil }
      (name, attempt) = (words[2], number)
    }
    if verb == .run {
      guard words.count == 7, let seconds = Int(words[5]) else { return nil }
      (command, timeoutSeconds) = (words[4], seconds)
    }
    stdin = request.stdin
    readName()
  }
}

/// Splits a command that uses only single quotes and backslashes.
func shellWords(_ text: some Sequence<UInt8>) -> [String] {
  var words: [String] = []
  var word: [UInt8] = []
  var isOpen = false
  var isQuoted = false
  var isEscaped = false
  for byte in text {
    if isQuoted {
      if byte == UInt8(ascii: "'") { isQuoted = false } else { word.append(byte) }
    } else if isEscaped {
      word.append(byte)
      isEscaped = false
    } else if byte == UInt8(ascii: "'") {
      isQuoted = true
      isOpen = true
    } else if byte == UInt8(ascii: "\\") {
      isEscaped = true
      isOpen = true
    } else if byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\n") {
      if isOpen { words.append(String(decoding: word, as: UTF8.self)) }
      word = []
      isOpen = false
    } else {
      word.append(byte)
      isOpen = true
    }
  }
  if isOpen { words.append(String(decoding: word, as: UTF8.self)) }
  return words
}

/// The acts of generated runbooks: `sim do STEP PLACE OPERATION [NODE]` and `sim undo STEP[,STEP…] PLACE OPERATION
/// [NODE]`. Other simulations define their own acts.
struct SimulatedAct {
  /// The effects that it creates or undoes, as `step@place`.
  var keys: [String] = []
  var isUndo = false
  var operation = ""
  var target: NodeName?

  init(keys: [String], isUndo: Bool, operation: String, target: NodeName?) {
    self.keys = keys
    self.isUndo = isUndo
    self.operation = operation
    self.target = target
  }

  init(_ order: ReceiptOrder) {
    let words = shellWords(order.command.utf8)
    guard words.first == "sim" else {
      self.init(own: words, order)
      return
    }
    self.init(keys: [], isUndo: false, operation: "", target: nil)
    guard words.count >= 5 else { return }
    isUndo = words[1] == "undo"
    keys = words[2].split(separator: ",").map { "\($0)@\(words[3])" }
    operation = words[4]
    target = words.count > 5 ? NodeName(words[5]) : nil
  }

  /// A built-in act. Its undo works after any part of the act and restores the old state.
  private init(own words: [String], _ order: ReceiptOrder) {
    isUndo = order.isUndo
    guard words.count > 4, words[0] == "sh", words[1] == "-c" else { return }
    keys = ["\(order.step)@\(order.index)"]
    operation = isUndo ? "unset" : "set"
  }
}
