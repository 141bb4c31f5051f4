runbook: common/check-wanted
summary: Check that a disabled database stays off after a reboot. systemd starts it for each enabled unit that wants it.
inputs:
  node: { type: node, help: the node on which belay disables it }
  unit: { type: string, help: its systemd unit }

steps:
  alone:
    diagnose: No other service on ${node} starts ${unit} at boot
    at: ${node}
    unreachable: skip
    run: |
      [ -d /run/systemd/system ] || exit 0
      found=$(systemctl show -p WantedBy -p RequiredBy -p BoundBy -p UpheldBy -p TriggeredBy -- ${unit}) || exit
      for other in $(printf '%s\n' "$found" | cut -d = -f 2-); do
        case $other in *.target)              # `systemctl disable` deletes its links, but no line in the file of a target
          text=$(systemctl cat -- "$other") && own=$(systemctl show -P Id -- ${unit}) || exit
          printf '%s\n' "$text" | grep -E '^\s*(Wants|Requires|BindsTo|Upholds)\s*=' | tr '= ' '\n\n' | grep -qxF -- "$own" || continue ;;
        esac
        state=$(systemctl is-enabled -- "$other" 2>&1)
        case $state in
          enabled | generated) echo "$other" ;;
          static | indirect) ! systemctl is-active --quiet -- "$other" || echo "$other" ;;    # another unit has started it
          disabled | masked* | linked* | transient | alias | enabled-runtime | not-found | *'No such file'*) ;;
          *) echo "belay could not check whether $other starts at boot: $state" >&2; exit 1 ;;
        esac
      done
    expect: . == ""
    otherwise: '"After a reboot, \(split("\n") | unique | join(", ")) would start \($inputs.unit) on \($here.name), although belay disables it. Disable that one, or take \($inputs.unit) out of its unit"'
