runbook: common/check-redis-file
summary: Let Redis read its configuration without starting, and load its users into an empty server.
inputs:
  node: { type: node, help: the server that starts }

steps:
  read:                                     # Redis stops at the first error. It reads its options last, and this port is one
    diagnose: Redis on ${node} accepts its configuration, and its users keep their rights
    at: ${node}
    run: |
      unit=$(systemctl show -p User -p WorkingDirectory -p ExecStart ${node.service}) || exit
      value() { printf '%s\n' "$unit" | sed -n "s/^$1//p"; }
      user=$(value User=) home=$(value 'WorkingDirectory=[!-]*') program=$(value 'ExecStart={ path=' | grep -oE '^[^ ]*/(redis|valkey)-server')
      cd "$${home:-/}" 2>/dev/null || cd / || exit
      [ -n "$program" ] || program=${node.product}-server
      as_server() { runuser -u "$${user:-root}" -- "$@"; }
      said=$(as_server timeout 10 "$program" ${node.config_file} --port belay 2>&1)
      case $said in *'port "belay"'*) ;; *)    # the values may be passwords
        fail "it would not start with" ${node.config_file}": $(printf '%s\n' "$said" | tail -n 3 | sed "s/^>>> '\([^ ']*\).*/(\1):/; s/ '.*'//" | paste -sd ' ' -)" ;;
      esac

      check_log
      lines() { found=$(values ${node.config_file} "$1") && printf '%s\n' "$found" | sed "/^\$/d; s/^/$1 /"; }
      file=$(setting ${node.config_file} aclfile) && directory=$(data_directory) && cd "$directory" || exit
      # The unit may forbid more than the owners of the files do.
      process=$(systemctl show -P MainPID ${node.service}) && open=$(systemctl show -P ReadWritePaths ${node.service}) || exit
      [ "$process" = 0 ] || for key in logfile unixsocket dir; do
        place=$(setting ${node.config_file} $key) || exit
        case $key,$place in dir,/*) ;; dir,?*) place=$PWD ;; *,/dev/* | *,/proc/*) continue ;; logfile,/*) [ -e "$place" ] || place=$(dirname -- "$place") ;; *,/*) place=$(dirname -- "$place") ;; *) continue ;; esac
        seen_by=$process
        for path in $open; do path=$(realpath -m -- "/$${path#*/}"); case $(realpath -m -- "$place")/ in "$path"/*) seen_by=1 ;; esac; done
        may_write "$seen_by" "$${user:-root}" "$place" ||
          fail "it cannot write to $place ($key), so it may not start. Check its owner, and ReadWritePaths in the unit"
      done
      # Redis finds the next errors only after it has read its options.
      [ "$(setting ${node.config_file} cluster-enabled)" != yes ] || [ -z "$(lines replicaof; lines slaveof)" ] ||
        fail "it would not start with a replicaof line in a cluster. Delete it from" ${node.config_file}
      case $(setting ${node.config_file} tls-port),$(setting ${node.config_file} tls-replication) in [1-9]* | *,yes)
        for key in cert key client-cert client-key dh-params ca-cert; do
          place=$(setting ${node.config_file} tls-$key-file) || exit
          [ -z "$place" ] || as_server test -r "$place" || fail "it would not start: it cannot read $place (tls-$key-file)"
          case $key,$place in cert, | key,) fail "it would not start: with TLS, it needs a tls-$key-file" ;; esac
        done
        case $place$(setting ${node.config_file} tls-ca-cert-dir),$(setting ${node.config_file} tls-auth-clients) in ,no) ;; ,*)
          fail "it would not start: with TLS, it needs a tls-ca-cert-file" ;;
        esac
      esac
      if [ "$(setting ${node.config_file} appendonly)" = yes ]; then
        logs=$(setting ${node.config_file} appenddirname | grep . || echo appendonlydir)
        for place in "$logs" "$logs/$(awk '$6 == "i" { last = $2 } END { print last }' "$logs"/*.manifest 2>/dev/null)"; do
          [ ! -e "$place" ] || as_server test -w "$place" || fail "it would not start: it cannot write to $PWD/$place. Check its owner"
        done
        kept=$(find -H "$logs" -type f ! -name 'temp-*' 2>/dev/null)
      else kept=$(setting ${node.config_file} dbfilename | grep . || echo dump.rdb); fi
      printf '%s\n' "$kept" | while read -r place; do
        as_server test -r "$place" || [ ! -e "$place" ] || fail "it would not start: it cannot read $PWD/$place. Check its owner"
      done || exit
      for module in $(lines loadmodule | tr -d "\"'" | awk '$2 ~ /\// { print $2 }'); do
        as_server test -r "$module" || fail "it would not start: it cannot read the module $module. Install it, or delete its loadmodule line"
      done
      [ -z "$file" ] || [ -z "$(lines user)" ] || fail "it would not start with both an aclfile and user lines. Delete those lines from" ${node.config_file}
      if [ -z "$file" ]; then saved=$(lines user) || exit; else saved=$(as_server cat -- "$file") || fail "it would not start: it cannot read its aclfile"; fi
      logged() {                            # COMMANDS: prints one of them that is in the append-only file
        [ -n "$1" ] && [ -d "$${logs:-}" ] || return 0
        as_server find -H "./$${logs#./}" -name '*.incr.aof' -exec awk -v wanted=" $1 " '{ sub(/\r$/, "") }
          NR == head + 2 && $0 != "" && index(wanted, " " toupper($0) " ") { print toupper($0); exit } /^[*][0-9]+$/ { head = NR }' {} + ||
          fail "belay could not read its append-only file in $PWD/$logs, so it cannot tell whether Redis would load it"
      }
      used=$(logged "$(lines rename-command | tr -d "\"'" | awk '{ printf "%s ", toupper($2) }')") || exit
      [ -z "$used" ] || fail "it would not start: its append-only file has $used, which its configuration renames. Run BGREWRITEAOF there first"
      # Some versions load a transaction with the rights of the user default, and skip it without them.
      replays=$(! printf '%s\n' "$saved" | grep -qE '^ *user +.?default' || logged MULTI) || exit
      trial=$(as_server mktemp -d) && cd / || exit
      ask_trial() { as_server env REDISCLI_AUTH="$trial" timeout 5 ${node.product}-cli -e -s "$trial/socket" --user belay-trial "$@" 2>/dev/null; }    # any password
      trap 'ask_trial shutdown nosave; wait; as_server find "$trial" -delete' EXIT
      [ -z "$replays" ] || printf '%s\r\n' '*1' '$5' MULTI '*3' '$3' SET '$1' a '$1' b '*1' '$4' EXEC | as_server tee "$trial/appendonly.aof" >/dev/null || exit
      printf '%s\n' "$saved" 'user belay-trial on nopass +@all' | as_server tee "$trial/users" >/dev/null || exit
      { lines rename-command | grep -viwE 'acl|auth|info|shutdown|multi|set|exec'; lines acl-pubsub-default
        [ -z "$replays" ] || echo 'appendonly yes'
        if [ -n "$file" ]; then echo "aclfile $trial/users"; else echo "include $trial/users"; fi; } |
        as_server timeout 30 "$program" - --dir "$trial" --port 0 --unixsocket socket --logfile log --save '' >/dev/null 2>&1 &
      for _ in $(seq 100); do next=$(ask_trial acl list) && break; next=; kill -0 $! 2>/dev/null || break; sleep 0.1; done
      if [ -z "$next" ]; then
        said=$(as_server cat "$trial/log" 2>&1)
        case $(lines loadmodule),$said in loadmodule*'nknown command'*) exit 0 ;; esac    # the empty server has no modules
        line=$(printf '%s\n' "$said" | grep -oE -m 1 '/users:[0-9]+' | head -n 1)
        [ -z "$line" ] || fail "it would not start: Redis rejects line $${line#*:} of $file"
        fail "an empty Redis server did not load its users, so it may not start. Check them, or save them again"
      fi
      [ -z "$replays" ] || ask_trial info keyspace | grep -q keys=1 ||
        fail "it would skip the transactions in its append-only file, because the user default may not run them. Give that user ~* +@all; it can stay off"
      # Another version, or a module, words the same rights differently. A server that does not answer has no rights to keep.
      [ -z "$(lines loadmodule)" ] || exit 0
      info=$(redis info server 2>&1) || case $info in *'Could not connect'* | *'no answer') exit 0 ;; *) fail "belay could not compare the rights of its users: $info" ;; esac
      its=$(ask_trial info server) && now=$(redis acl list) || exit
      [ "$(field '[a-z]*_version' "$info")" = "$(field '[a-z]*_version' "$its" | tr -d '\r')" ] || exit 0
      rights() {
        own=$(printf '%s\n' "$1" | awk -v user="$name" '$2 == user')
        { overruled "$own"; printf '%s\n' "$own" | awk -v idle="$idle_rules" '{ for (i = 3; i <= NF; i++) if ($i !~ /^(on$|nopass$|#)/ && $i !~ idle) print $i }'; } | sort
      }
      printf '%s\n' "$now" | while read -r _ name _; do
        [ -z "$(rights "$next")" ] || [ "$(rights "$next")" = "$(rights "$now")" ] ||
          fail "after a restart, the user $name would have other rights. Save them with CONFIG REWRITE, or ACL SAVE for an aclfile. If the file is right, apply it first"
      done
