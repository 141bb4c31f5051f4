import Expressions
import Model
import TestSupport
import Testing

/// Guarantee 11 against programs that run what they are given: no command that belay accepts runs a value.
@Suite struct QuotingFormsTests {
  /// Each would create the file `ran` somewhere: in a command, in quotes, on a line of its own, as an option, as a name.
  private static let values = [
    "$(touch ran)", "x; touch ran #", "a[$(touch ran)]", "'; touch ran; '", "\"; touch ran; \"",
    "\nEND\ntouch ran\n", "touch ran", "-va[$(touch ran)]", "-v a[$(touch${IFS}ran)]", "|touch ran",
    "x'); os.system('touch ran", "--strip-program=touch ran",
  ]

  @Test func noCommandThatIsAcceptedRunsAValue() throws {
    let forms = formsThatRunText + formsThatTakeData + formsWithSplitOperators
    let accepted = forms.map { form -> [String] in
      let (template, problems) = ShellTemplate.parse(form)
      guard problems.isEmpty else { return [] }
      return Self.values.compactMap { value in try? template.render { _ in value } }
    }
    #expect(accepted.joined().count > formsThatTakeData.count * 8)
    for number in try ran(accepted, in: ["dash", "bash", "bash --posix", "busybox sh"]) {
      Issue.record("a value was run by \(forms[number])")
    }
  }

  /// Otherwise the table would prove nothing.
  @Test func everyFormOfTheTableRunsAnUncheckedValue() throws {
    let forms = formsThatRunText.filter(canBeTried)
    let scripts = forms.map { form in
      let own = form.split(separator: "$${").joined(separator: "${")
      // A reference is one word without quotes too.
      let quoted = own.split(separator: " ${v}", omittingEmptySubsequences: false).joined(
        separator: " \"${v}\"")
      return Self.values.prefix(3).flatMap { value in
        [own, quoted].map { "v=\(shellQuoted(value))\n\($0)" }
      }
    }
    let left = Set(forms.indices).subtracting(try ran(scripts, in: ["bash", "bash --posix"]))
    #expect(left.isEmpty, "\(left.sorted().map { forms[$0] }.joined(separator: "\n"))")
  }

  @Test(arguments: formsThatTakeData)
  func aCommandOfKnownProgramsTakesEveryValue(_ form: String) throws {
    let (template, problems) = ShellTemplate.parse(form)
    #expect(problems.isEmpty)
    #expect(throws: Never.self) { try template.render { _ in "x $(touch ran); 'y'" } }
  }

  @Test(arguments: formsThatRunText + formsWithSplitOperators)
  func aCommandThatMayRunTextTakesNoSpecialCharacter(_ form: String) throws {
    let (template, problems) = ShellTemplate.parse(form)
    guard problems.isEmpty else { return }
    #expect(throws: ShellTemplate.RenderError.self) { try template.render { _ in "x $(touch ran); 'y'" } }
  }
}

/// Whether the script leaves nothing behind, and needs neither a terminal nor another machine.
private func canBeTried(_ form: String) -> Bool {
  let never = ["crontab", "at now", "watch", "systemd-run", "sudo", "psql", "start-stop-daemon"]
  let optional = [
    "parallel", "make", "git", "vim", "script", "ssh-agent", "unshare", "nsenter", "chroot", "su", "runuser",
    "python3", "perl", "busybox", "taskset", "setpriv", "prlimit",
  ]
  // These need a value that is made for them.
  let special = ["f() eval", "printf $x", "[ $x ]", "test $x", "let y", "exec $x"]
  return !(never + special).contains(where: form.contains)
    && optional.allSatisfy { !form.contains("\($0) ") || isInstalled($0) }
}

/// The numbers of the groups of which a script created the file `ran`.
private func ran(_ groups: [[String]], in shells: [String]) throws -> Set<Int> {
  let scratch = ScratchDirectory()
  // Treats its arguments as the real program does on the remote side.
  _ = try scratch.write(
    Array("#!/bin/sh\nshift\n[ \"$1\" != -- ] || shift\nexec sh -c \"$*\"\n".utf8), to: "ssh")
  for (number, scripts) in groups.enumerated() {
    for (index, script) in scripts.enumerated() {
      _ = try scratch.write(Array(script.utf8), to: "script.\(number).\(index)")
    }
  }
  let status = shell(
    """
    cd '\(scratch.path)' && mkdir bin && mv ssh bin && chmod +x bin/ssh && PATH=$PWD/bin:$PATH || exit
    try() {
      for script in ../script.$1.*; do
        [ -e "$script" ] || return 0
        for shell in \(shells.map { "'\($0)'" }.joined(separator: " ")); do
          timeout 5 $shell "$script" >/dev/null 2>&1 </dev/null
          [ ! -e ran ] || { echo "$1"; return 0; }
        done
      done
    }
    number=0
    while [ $number -lt \(groups.count) ]; do
      mkdir work && cd work && try $number
      cd .. && rm -rf work
      number=$((number + 1))
    done >found
    """)
  #expect(status == 0)
  let found = String(decoding: scratch.read("found"), as: UTF8.self)
  return Set(found.split(separator: "\n").compactMap { Int($0) })
}
