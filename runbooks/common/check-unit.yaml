runbook: common/check-unit
summary: Check that a stop of its systemd unit would stop a member, and no other service.
inputs:
  node: { type: node, help: the member that stops or leaves }
  unit: { type: string, help: its systemd unit }

steps:
  runs:                                     # a container needs no unit
    diagnose: ${unit} runs the database on ${node}
    when: |
      ($before.members | any(.name == $inputs.node.name and .healthy)) and ($inputs.node | [.container, .pod] | all(IN(null, "")))
    at: ${node}
    run: systemctl show -p ActiveState -- ${unit}
    parse: keys
    expect: .ActiveState | IN("active", "reloading")
    otherwise: '"It serves, but the unit \($inputs.unit) is \(.ActiveState), so belay could not stop it. Let systemd run it, or correct the unit in the inventory"'

  alone:                                    # also through a target or a socket
    diagnose: No other service on ${node} stops with ${unit}
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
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

  others:                                   # a member serves until its stop is complete
    diagnose: No other member is about to stop
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: healthy - ${node}
    empty: ok
    run: |
      [ -d /run/systemd/system ] || exit 0
      [ ! -e /run/systemd/shutdown/scheduled ] || { echo "Its machine is about to shut down"; exit; }
      jobs=$(systemctl list-jobs --no-legend -- ${unit} ${unit}.service) || exit
      case $jobs in *' stop '* | *' restart '*) echo "systemd is stopping" ${unit} "there" ;; esac
    expect: . == ""
    otherwise: '"\(.), so \($inputs.node.name) must not stop now. Wait until that member is back"'
