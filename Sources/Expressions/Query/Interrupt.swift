internal import Model

/// Why an evaluation stops early.
enum Interrupt: Error {
  /// A jq error with any value as its message. `try` can catch it.
  case failure(Value, Span)
  /// A limit was exceeded. `try` cannot catch it.
  case limit(String, Span)
  /// `first`, `limit` or a similar function has enough values. The number is its id.
  case stop(Int)
}

/// An error that `try` can catch.
func failure(_ text: String) -> Interrupt { .failure(.string(text), .hidden) }
func exceeded(_ text: String) -> Interrupt { .limit(text, .hidden) }

/// Gives a position to errors that have none, such as those of built-in functions.
func placingErrors<Result>(at span: Span, _ body: () throws -> Result) throws -> Result {
  do {
    return try body()
  } catch Interrupt.failure(let value, .hidden) {
    throw Interrupt.failure(value, span)
  } catch Interrupt.limit(let text, .hidden) {
    throw Interrupt.limit(text, span)
  }
}

/// The bindings of names. It is a linked list that grows at the head, so scopes share their tails.
final class Environment {
  enum Binding {
    case value(Value)
    case definition(Definition)
    case closure(QueryNode, Environment?)
  }

  let id: Int
  let binding: Binding
  let parent: Environment?

  init(_ id: Int, _ binding: Binding, _ parent: Environment?) {
    self.id = id
    self.binding = binding
    self.parent = parent
  }

  func find(_ id: Int) -> Environment? {
    var scope: Environment? = self
    while let here = scope, here.id != id { scope = here.parent }
    return scope
  }
}
