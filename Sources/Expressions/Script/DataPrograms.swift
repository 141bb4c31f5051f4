/// Which arguments of a program may contain any text. All these programs read their standard input as data.
enum DataArguments {
  /// All arguments.
  case any
  /// All arguments, if no variable can become several words.
  case oneWordEach
  /// None: only literal arguments are allowed, because some of these programs evaluate names.
  case literal
  /// The arguments after `--`.
  case behindDashes
  /// The arguments after the format.
  case behindFormat
  /// `[ … ]`: shells evaluate the operand of `-v`.
  case test
  /// All operands and values of options. No word may start with one of `never`, because these run something.
  case operands(never: [String])
  /// `jq`: the values of `--arg` and `--argjson`.
  case jqValues
}

/// Programs that treat text as data in every shell. belay assumes that any other program may run its arguments as code.
/// Before you add one, check that none of its options, operands, environment variables or input lines can name a
/// command or be evaluated. `QuotingFormsTests` attacks each of them.
let dataPrograms: [String: DataArguments] = {
  var programs: [String: DataArguments] = [
    "printf": .behindFormat, "[": .test, "test": .test, "set": .behindDashes, "jq": .jqValues,
    "install": .operands(never: ["--s"]), "sort": .operands(never: ["--c"]),
    "systemctl": .operands(never: ["-H", "--h", "edit", "set-env", "import-env"]),
    "kubectl": .operands(never: ["exec", "run", "debug", "edit", "attach"]),
    "openssl": .oneWordEach,
    "journalctl": .operands(never: []), "etcdctl": .operands(never: ["lock", "watch"]),
  ]
  let any = """
    : true false echo cat tee head tail wc cut tr uniq grep basename dirname readlink realpath stat df du ls mkdir rmdir \
    rm cp mv ln touch chmod chown chgrp mktemp sync cmp sha256sum sha512sum md5sum date sleep seq id hostname uname pwd \
    cd exit return break continue shift kill logger curl ping belay
    """
  for name in any.split(separator: " ") { programs[String(name)] = .any }
  for name in ["read", "export", "umask", "wait"] { programs[name] = .literal }
  return programs
}()

/// Whether belay knows a program that may take any value.
package func takesData(_ program: String) -> Bool {
  dataPrograms[program] != nil || Wrapper.all[program]?.harmless != nil
}
