runbook: common/check-unit
summary: Check that a stop of its systemd unit would stop a member, and no other service.
inputs:
  node: { type: node, help: the member that stops or leaves }
  unit: { type: string, help: its systemd unit }
  port: { type: string, default: "", help: a port of the database }
  effect: { type: string, default: "", help: what happens to it }
  served: { type: bool, default: true, help: false if a failed run has just added it }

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

  owns:                                     # a machine may run two clusters of the same database
    diagnose: Only ${unit} listens at its port
    when: $inputs.port != "" and ($inputs.node | [.container, .pod] | all(IN(null, "")))
    at: ${node}
    unreachable: skip
    # belay: allow text-may-run because the values are the unit and the port from system.yaml
    run: |
      [ -d /run/systemd/system ] || exit 0
      own=$(systemctl show -P ControlGroup -- ${unit}) || exit
      [ -n "$own" ] || [ "$(systemctl show -P SubState -- ${unit})" = exited ] || exit 0    # an init script stays active without its process
      sockets=$(awk -v port=":$(printf %04X ${port})" '$4 == "0A" && index($2, port) { print $10 }' /proc/net/tcp*) || exit
      groups=$(for socket in $sockets; do find /proc/[0-9]*/fd -lname "socket:?$socket]" 2>/dev/null; done |
        while read -r file; do grep -sE '^0::|name=systemd' "$${file%/fd/*}/cgroup"; done)
      case $groups in *"$${own:-no group}"*) exit 0 ;; esac
      # A container has another group than the unit that starts it. systemd itself listens for a socket unit.
      echo "$groups" | sed -nE '/docker|containerd|libpod|crio|kubepods|lxc|machine[.]slice|init[.]scope$/d; s,.*/([^/]+[.]service)$,\1,p; t; s/..*/outside/p' | sort | head -n 1
    expect: . == ""
    otherwise: |
      if . == "outside" then "A process outside of \($inputs.unit) listens at its port \($inputs.port), so belay could not stop it. Stop it yourself, and let systemd start it"
      else "\(.) listens at its port \($inputs.port), so belay would stop another server with \($inputs.unit). Correct the unit or the port in the inventory" end

  alias:                                    # `systemctl disable` deletes this name, so a removal and its undo would fail
    diagnose: ${unit} is the unit's own name
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    # belay: allow text-may-run because the value is the unit from system.yaml
    run: |
      name=${unit} && name=$${name%.service}.service
      [ -d /run/systemd/system ] && real=$(readlink -- "/etc/systemd/system/$name") || exit 0
      case $real in "$name" | */"$name" | *@.service | /dev/null) ;; *) fail "$name is only an alias. Write $${real##*/} into the inventory" ;; esac

  ends:                                     # a shell does not pass the signal on, and the old server would then pass each check
    diagnose: A stop of ${unit} would reach the server
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    # belay: allow text-may-run because the value is the unit from system.yaml
    run: |
      [ -d /run/systemd/system ] || exit 0
      mode=$(systemctl show -P KillMode -- ${unit}) && stop=$(systemctl show -P ExecStop -- ${unit}) && main=$(systemctl show -P MainPID -- ${unit}) || exit
      case $${stop:+own}$mode in none | process) ;; *) exit 0 ;; esac
      case $mode,$(readlink "/proc/$main/exe") in none,* | */sh | */dash | */bash | */busybox | */zsh)
        fail "with KillMode=$mode, a stop of its unit would leave the server running. Use KillMode=control-group, and run systemctl daemon-reload" ;;
      esac

  alone:
    use: common/check-dependents
    when: $before.members | any(.name == $inputs.node.name)
    with: { node: "${node}", unit: "${unit}" }

  stays_off:
    use: common/check-wanted
    when: $inputs.effect == "remove" and $inputs.served
    with: { node: "${node}", unit: "${unit}" }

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
