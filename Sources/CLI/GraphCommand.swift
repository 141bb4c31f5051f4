import Loading
import Model
import Platform
import Report

private enum GraphFormat: String, CaseIterable {
  case text, mermaid, dot, svg
}

extension Flag {
  static let format = Flag(
    name: "format", value: "FORMAT",
    help: "\(GraphFormat.allCases.commaList) (default text; svg needs graphviz)"
  )
}

extension Command {
  static let graph = Command(
    name: "graph", usage: "RUNBOOK",
    summary: "draw the steps of a runbook with their order and undos",
    flags: [.format]
  ) { arguments, session in
    let name = try arguments.onlyWord(or: "belay graph needs one runbook; `belay runbooks` lists them")
    let format: GraphFormat? = try arguments.choice(
      .format, expected: "is one of \(GraphFormat.allCases.commaList)")
    let graph = RunbookGraph(try session.library.loadRunbook(name).get(session).runbook)
    switch format {
    case .text, nil: session.print(graph.text(paint: session.outputPaint))
    case .mermaid: session.print(graph.mermaid)
    case .dot: session.print(graph.dot)
    case .svg: session.print(try await svg(of: graph))
    }
    return .done
  }

  private static func svg(of graph: RunbookGraph) async throws -> String {
    let program = Subprocess(
      "dot", ["-Tsvg"], stdin: Array(graph.dot.utf8), outputLimit: 64 << 20, timeout: .seconds(30))
    let result: SubprocessResult
    do {
      result = try await program.run()
    } catch {
      throw Stop(
        .internalError, "graphviz's program \"dot\" is needed to draw SVG: \(error)",
        help: "install it (Debian: apt-get install graphviz), or use --format mermaid or --format dot")
    }
    guard result.isSuccess, !result.stdout.isTruncated else {
      throw Stop(
        .internalError, "graphviz's program \"dot\" could not draw it: \(result.exit)",
        details: result.stderr.text.split(whereSeparator: \.isNewline).map(String.init),
        help: "use --format dot to see what it was given")
    }
    return result.stdout.text
  }
}
