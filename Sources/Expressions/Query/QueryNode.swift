internal import Model

/// A node of a parsed query. Names are resolved already, so evaluation needs no lookup by name.
final class QueryNode: Sendable {
  let kind: Kind
  let span: Span
  /// The height of the tree below. Parsing limits it, so that recursion is safe.
  let height: Int

  init(_ kind: Kind, _ span: Span) {
    self.kind = kind
    self.span = span
    self.height = 1 + (kind.children.compactMap { $0?.height }.max() ?? 0)
  }

  enum Kind: Sendable {
    case identity
    case literal(Value)
    case index(QueryNode, key: QueryNode, optional: Bool)
    case iterate(QueryNode, optional: Bool)
    case pipe([QueryNode])
    case comma([QueryNode])
    case binary(BinaryOperator, QueryNode, QueryNode)
    case condition(QueryNode, then: QueryNode, otherwise: QueryNode)
    case attempt(QueryNode, handler: QueryNode?)
    case reduce(Pattern, initial: QueryNode, update: QueryNode)
    case foreach(Pattern, initial: QueryNode, update: QueryNode, extract: QueryNode?)
    case bind(Pattern, body: QueryNode)
    case define(Definition, body: QueryNode)
    case array(QueryNode?)
    case object([Member])
    case global(String)
    /// A variable, function or parameter that the query defines itself.
    case local(id: Int, arguments: [QueryNode] = [])
    case builtIn(Native.Function, arguments: [QueryNode])
  }

  /// A member without a value takes the field of the same name from the input.
  typealias Member = (key: QueryNode, value: QueryNode?)
}

/// The variables that `as` binds, in order. `. as [$a, $b]` becomes `$all = .`, `$a = $all[0]` and `$b = $all[1]`.
typealias Pattern = [(id: Int, value: QueryNode)]

/// `def name(parameters): body;`
struct Definition: Sendable {
  let id: Int
  /// A parameter `$name` also has a variable, which holds each value of the argument in turn.
  let parameters: [(id: Int, variable: Int?)]
  let body: QueryNode
}

enum BinaryOperator: String, Sendable {
  case add = "+"
  case subtract = "-"
  case multiply = "*"
  case divide = "/"
  case remainder = "%"
  case equal = "=="
  case notEqual = "!="
  case less = "<"
  case lessOrEqual = "<="
  case greater = ">"
  case greaterOrEqual = ">="
  case alternative = "//"
  case and, or

  var precedence: Int {
    switch self {
    case .alternative: 1
    case .or: 2
    case .and: 3
    case .equal, .notEqual, .less, .lessOrEqual, .greater, .greaterOrEqual: 4
    case .add, .subtract: 5
    case .multiply, .divide, .remainder: 6
    }
  }

  var compares: Bool { precedence == Self.equal.precedence }
}

extension QueryNode.Kind {
  var children: [QueryNode?] {
    switch self {
    case .identity, .literal, .global: []
    case .index(let a, let b, _), .binary(_, let a, let b): [a, b]
    case .iterate(let node, _): [node]
    case .pipe(let nodes), .comma(let nodes), .local(_, let nodes), .builtIn(_, let nodes): nodes
    case .condition(let test, let then, let otherwise): [test, then, otherwise]
    case .attempt(let body, let handler): [body, handler]
    case .reduce(let pattern, let initial, let update): pattern.map(\.value) + [initial, update]
    case .foreach(let pattern, let initial, let update, let extract):
      pattern.map(\.value) + [initial, update, extract]
    case .bind(let pattern, let body): pattern.map(\.value) + [body]
    case .define(let definition, let body): [definition.body, body]
    case .array(let node): [node]
    case .object(let members): members.flatMap { [$0.key, $0.value] }
    }
  }
}
