runbook: redis-cluster/check-saves
summary: Check that the members can save their list of nodes. Each one writes it after a change, and exits if that fails.
inputs:
  node: { type: node, help: the node that changes }
  effect: { type: string, default: transfer-leadership, help: what happens to it }

steps:
  writable:
    diagnose: It can write its cluster-config-file
    at: healthy
    # belay: allow text-may-run because the value is the name of an effect
    run: |
      [ ${effect} = transfer-leadership ] || [ ${here.name} != ${node} ] || exit 0
      process=$(systemctl show -P MainPID ${here.service}) && file=$(setting ${here.config_file} cluster-config-file) || exit
      if [ "$process" = 0 ]; then
        is_running || exit 0
        process=$(field process_id "$said")
        grep -qsE '^(redis|valkey)' "/proc/$process/comm" || fail "belay could not check its files: Redis runs outside the unit" ${here.service}
      fi
      [ -n "$file" ] || file=nodes.conf
      # The paths of its process, because its unit may make a directory read-only.
      case $file in /*) place=root ;; *) place=cwd ;; esac
      user=$(stat -c %U "/proc/$process") && cd "/proc/$process/$place/$(dirname -- "$file")" && free=$(stat -f -c %a .) || exit
      name=./$(basename -- "$file")
      [ "$free" -gt 4 ] && setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups test -w . -a '(' -w "$name" -o ! -e "$name" ')' ||
        fail "it cannot write $file, and would exit after the change. Give the file and its directory to $user, or make room"
