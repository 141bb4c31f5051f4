import YAML
package import Model

/// `belay.yaml`: settings for all who work in a directory.
package struct TeamFile: Sendable {
  /// The database with the runs of the team.
  package var store: String?
}

package func loadTeamFile(_ file: SourceFile) -> LoadResult<TeamFile> {
  let problems = Problems()
  guard let root = YAMLReader.read(file, problems), var keys = MappingReader(root, file.path, problems) else {
    return LoadResult(nil, problems, sources: [file])
  }
  let store = keys.optional("store", .string)
  keys.finish()
  return LoadResult(TeamFile(store: store), problems, sources: [file])
}
