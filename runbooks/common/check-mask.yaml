runbook: common/check-mask
summary: Check that systemd would start the database on a node. belay must know that before it stops or replaces a member.
inputs:
  node: { type: node, help: the node that joins or starts }
  unit: { type: string, help: its systemd unit }
  served: { type: bool, default: true, help: false if the run may still install its files }

steps:
  unmasked:
    diagnose: ${unit} is not masked on ${node}
    when: $inputs.node | [.container, .pod] | all(IN(null, ""))
    at: ${node}
    unreachable: skip
    run: '[ ! -d /run/systemd/system ] || systemctl show -P LoadState -- ${unit}'
    expect: . != "masked"
    otherwise: '"An operator has masked \($inputs.unit) there. Find out why, and run systemctl unmask"'

  files:                                    # a running server does not miss them. Another unit may make those in /run
    diagnose: The files that systemd needs for the next start of ${unit} exist
    when: ($inputs.served or ($before.nodes | any(.name == $inputs.node.name and (.state == "serves" or (.spare | not))))) and ($inputs.node | [.container, .pod] | all(IN(null, "")))
    at: ${node}
    unreachable: skip
    # belay: allow text-may-run because the value is the unit from system.yaml
    run: |
      [ -d /run/systemd/system ] || exit 0
      all=$(systemctl show -p EnvironmentFiles -p ExecStartPre -p ExecStart -p ExecStartPost -p RootDirectory -p RootImage -p BindPaths -p BindReadOnlyPaths -p ExecSearchPath -- ${unit}) || exit
      for name in $(printf '%s\n' "$all" | sed -nE 's,^ExecStart(Pre|Post)?=[{] path=([[:alnum:]_.+-]+) ;.*,\2,p'); do    # systemd looks it up
        places=$(printf '%s\n' "$all" | sed -n 's/^ExecSearchPath=//p' | tr : ' ' | grep . || echo /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin /sbin /bin)
        found=$(for place in $places; do find -L "$place/$name" -maxdepth 0 -type f -perm /111 2>/dev/null; done | head -n 1)
        all=$(printf '%s\n' "$all" | sed "s,path=$name ;,path=$${found:-/usr/local/bin/$name} ;,")
      done
      programs='s,^ExecStart(Pre|Post)?=[{] path=(/[^ ]+) ;.* ignore_errors=no ;.*,\2,p'
      ! printf '%s\n' "$all" | grep -qE '^(Root|Bind)[A-Za-z]+=.' || programs=
      printf '%s\n' "$all" | sed -nE -e 's,^EnvironmentFiles=(/[^*?]+) [(]ignore_errors=no[)]$,\1,p' -e "$programs" | while read -r file; do
        case $file,$(LC_ALL=C stat -L -- "$file" 2>&1) in /run/*) ;; *'No such file'*) echo "$file" ;; esac
      done
      printf '%s\n' "$all" | sed -nE "$programs" | while read -r file; do
        case $(stat -Lc %A -- "$file" 2>/dev/null) in '' | *[xs]*) ;; *) echo "$file to be executable" ;; esac
      done
    expect: . == ""
    otherwise: '"It would not start again: its unit needs \(split("\n") | join(", ")). Restore that, or correct the unit"'
