import Hashing
import Model

/// The style sheet inside a page.
struct HTMLStyle {
  let text: String

  /// Allows only this style sheet: no scripts, images or requests.
  var policy: String {
    "default-src 'none'; style-src 'sha256-\(base64Encoded(sha256(text).bytes))'; base-uri 'none'; form-action 'none'"
  }

  static let plan = HTMLStyle(text: read(PackageResources.plan_css))
  /// The page of a run looks like that of its plan, and also has bars and outcomes.
  static let run = HTMLStyle(text: plan.text + "\n" + read(PackageResources.run_css))
  static let team = HTMLStyle(text: plan.text + "\n" + read(PackageResources.team_css))

  private static func read(_ file: [UInt8]) -> String { String(decoding: file.dropLast(), as: UTF8.self) }
}
