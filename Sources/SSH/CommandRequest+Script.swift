import Model
import NodeScripts
package import Transport

extension CommandRequest {
  /// The script for the node's `sh`. The node ends the command soon after belay's own timeout, together with
  /// everything that the command has started. It does so even if the connection is gone.
  package var lineForNode: String {
    guard endsOnNode else { return command }
    let limit = max(timeout, .zero).milliseconds / 1000 + 2
    return "exec timeout -k 5 \(limit) " + NodeScript.limit.command([command])
  }
}
