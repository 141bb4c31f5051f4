/// All lint rules, in the order of docs/lint.md.
extension LintRule {
  package static let all: [LintRule] = [
    .rmOfRoot, .rmOfVariable, .rmOfReference, .rmAfterCd, .diskOverwrite, .emptyPath,
    .wipeWithoutEffect, .wipeBeforeCopy, .repairBeforeCheck, .moveBeforeBackupCheck, .moveThroughLink,
    .stopWithoutEffect, .removeWithoutEffect, .addWithoutEffect, .scaleWithoutEffect,
    .memberAddKind, .evenVoters, .notAtLeader, .promoteUnchecked, .startBeforeAdd,
    .allAtOnce, .killHard, .nestedSSH, .hardCodedNode, .appendSection,
    .writeInCheck, .unboundedLoop, .fixedSleep, .neverReturns, .needsAPerson, .sudoPassword,
    .grepActive, .commandNames, .lostFailure, .lostAnswer, .curlWithoutFail, .unquotedPattern, .grpcurlFields,
    .idAsHost,
    .nginxConfig, .tcpProbeOfUDP, .plainHTTP, .systemPlainHTTP, .portCollision, .systemPortCollision,
    .textMayRun, .textInArithmetic, .secretInCommand, .copiesPrivateKeys, .readableKey, .insecureTransport,
  ]
}
