runbook: common/check-dependents
summary: Check that systemd would stop no other service together with a database.
inputs:
  node: { type: node, help: the node on which it stops }
  unit: { type: string, help: its systemd unit }

steps:
  alone:                                    # also through a target or a socket
    diagnose: No other service on ${node} stops with ${unit}
    at: ${node}
    unreachable: skip
    # belay: allow text-may-run because the value is the unit from system.yaml
    run: |
      [ -d /run/systemd/system ] || exit 0
      seen= next=${unit}
      for depth in $(seq 20); do
        [ -n "$next" ] || break
        found=$(systemctl show -p RequiredBy -p BoundBy -p ConsistsOf -p PropagatesStopTo -- $next) || exit
        next=
        for other in $(printf '%s\n' "$found" | cut -d = -f 2-); do
          case "$seen "${unit}" "${unit}".service " in *" $other "*) continue ;; esac
          systemctl is-active --quiet -- "$other" || continue
          seen="$seen $other" next="$next $other"
          case $other in *.service) echo "$other" ;; esac
        done
      done
    expect: . == ""
    otherwise: '"systemd would stop \(split("\n") | join(", ")) together with \($inputs.unit), and belay may not start it again. Stop it yourself first, or use Wants= in its unit"'
