package import Model
import YAML

/// `belay.yaml`: settings for all operators in a directory.
package struct TeamFile: Sendable {
  /// The database with the runs of the team.
  package var store: String?
}

package func loadTeamFile(_ file: SourceFile) -> LoadResult<TeamFile> {
  let problems = Problems()
  let team = YAMLReader.read(file, problems).flatMap { root in
    readMapping(root, file.path, problems) { TeamFile(store: $0.optional("store", .string)) }
  }
  return LoadResult(team, problems, sources: [file])
}
