import Execution
import Model
import Platform
import Report

extension Command {
  static let diff = Command(
    name: "diff", usage: "PLAN|RUN PLAN|RUN", summary: "compare two saved plans, or the plans of two runs",
    flags: [.json]
  ) { arguments, session in
    guard arguments.positionals.count == 2 else {
      throw UsageError("belay diff needs two plan files or runs; `belay plan … --out FILE` writes one")
    }
    let sides = try arguments.positionals.map { path in
      let saved = try SavedPlan.find(path)
      if saved == nil, fileKind(path) == nil || path.hasSuffix(".jsonl") {
        let start = try RunStore().replay(RunStore().find(path)).start
        return PlanComparison.Side(file: "run \(start.run)", plan: start.plan, digest: start.planDigest)
      }
      let file = try saved?.read() ?? PlanFile.read(path)
      return PlanComparison.Side(file: path, plan: file.plan, digest: file.digest, texts: file.texts)
    }
    let comparison = PlanComparison(sides[0], sides[1])
    session.print(arguments.has(.json) ? comparison.json : comparison.text(paint: session.outputPaint))
    return comparison.areEqual ? .done : .changesPlanned
  }
}
