import Loading
import Model
import Report

enum Version {
  static var line: String { "belay \(text)" }
  static let text = "0.1.0"
}

extension Flag {
  static let man = Flag(name: "man", help: "print the manual page, with all commands and flags")
}

extension Command {
  static let inventory = Command(
    name: "inventory", usage: "", summary: "the clusters and nodes, with every inherited setting resolved",
    flags: [.inventory, .json]
  ) { arguments, session in
    guard let inventory = try await session.loadInventory(session.inventoryPaths(arguments)) else {
      throw Stop(
        .invalid, "there is no inventory",
        help: "name one with -i FILE, set BELAY_INVENTORY, or write inventory.yaml")
    }
    for cluster in inventory.value.clusters {
      let depends = cluster.depends.map(\.value.rawValue)
      if !arguments.has(.json) {
        session.print(
          "\(cluster.name)  (\(cluster.system.value))"
            + (depends.isEmpty ? "" : "  depends on \(depends.commaList)"))
      }
      for node in cluster.nodes {
        let host =
          "\(node.ssh.user.map { "\($0)@" } ?? "")\(node.ssh.host ?? node.address):\(node.ssh.port ?? 22)"
        if arguments.has(.json) {
          session.print(
            jsonLine([
              "format": 1, "cluster": cluster.name, "system": cluster.system.value, "depends": depends,
              "node": node.name, "address": node.address, "state": node.state.rawValue, "ssh": host,
              "vars": Value.object(node.variables),
            ]))
        } else {
          session.print("  \(node.name)  \(node.address)  \(node.state.rawValue)  ssh \(host)")
        }
      }
    }
    return .done
  }

  static let version = Command(
    name: "version", usage: "", summary: "this program's version", flags: []
  ) { _, session in
    session.print(Version.line)
    return .done
  }

  static let help = Command(
    name: "help", usage: "[COMMAND|RUNBOOK]", summary: "explain a command or a runbook", flags: [.man]
  ) { arguments, session in
    if arguments.has(.man) {
      session.print(ManualPage.text(Command.all))
      return .done
    }
    guard let name = try arguments.optionalWord(or: "belay help explains one command at a time") else {
      session.print(CommandLineTool.overview)
      return .done
    }
    guard let text = Command.named(name)?.helpText ?? session.runbookHelp(name) else {
      throw CommandLineTool.noCommand(name, session)
    }
    session.print(text)
    return .done
  }
}
