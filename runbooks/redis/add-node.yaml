runbook: redis/add-node
summary: Add a replica and its sentinel to a Redis cluster.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  whole:
    diagnose: There is a master, and a sentinel to copy the settings from
    expect: $before.leader != null and ($before.members | any(.sentinel == "running"))
    otherwise: 'if $before.leader == null then "There is no master" else "No member runs a sentinel" end'
    out:
      sentinel: '$before.members | max_by(.watches | length).watcher // ""'
      masters: '[$before.members | max_by(.watches | length).watches[]?.name]'
      server_known: '$inputs.node as $own | any($before.members[].watches[]? | select(.name == $own.master).servers[]; . == "\($own.address):\($own.port)")'
      sentinel_known: '$inputs.node as $own | any($before.members[].watches[]? | select(.name == $own.master) | .sentinels[], .lost_sentinels[]; . == $own.address)'

  vacant:
    diagnose: Redis is installed and configured there, and is not running
    needs: []
    at: ${node}
    run: |
      type ${node.product}-server ${node.product}-sentinel >/dev/null || fail "the server or the sentinel is not installed"
      for file in ${node.config_file} ${node.sentinel_file}; do [ -r "$file" ] || fail "$file is missing: write it as on the members"; done
      case $(systemctl show -P ActiveState ${node.service}) in inactive | failed) ;; *) fail "Redis is already running" ;; esac
      ! connects ${node.address} ${node.port} 1 || fail "a server runs on its port, outside the unit" ${node.service}
      directory=$(data_directory) || exit
      [ "$(realpath -m -- "$directory")" = "$(realpath -m -- ${node.data_dir})" ] || fail "Redis keeps its data in '$directory'. Set data_dir in the inventory"
      check_sentinel_file
      systemctl show -p ActiveState -p UnitFileState ${node.sentinel_service}
    parse: keys
    out:
      has_sentinel: .ActiveState == "active"  # it watches another cluster on this node
      at_boot: .UnitFileState == "enabled"

  sentinel_unit:
    use: common/check-options
    with: { node: "${node}", unit: "${node.sentinel_service}", programs: "redis-sentinel,valkey-sentinel,redis-server,valkey-server", harmless: --sentinel --supervised --daemonize --pidfile --logfile --loglevel }

  old_master:                               # a rollback makes the sentinels forget its new sentinel, and its server with it
    diagnose: After a rollback, it would not start as a second master
    needs: [whole, vacant]
    when: $steps.whole.server_known and ($steps.whole.sentinel_known | not)
    at: ${node}
    run: |
      master=$(follows) && boot=$(systemctl show -P UnitFileState ${node.service}) || exit
      [ -n "$master" ] || [ "$boot" != enabled ] || fail "after a rollback, no sentinel would make it a replica. First run there: systemctl disable" ${node.service}

  commands: { use: common/check-redis-commands, with: { nodes: "${node}" } }

  address: { use: common/check-redis-address, with: { node: "${node}", file: "${node.config_file}" } }

  sentinel_address: { use: common/check-redis-address, with: { node: "${node}", file: "${node.sentinel_file}" } }

  snapshot: { use: common/check-redis-snapshot }

  databases: { use: redis/check-databases, with: { node: "${node}" } }

  reach:
    diagnose: It reaches every healthy member
    at: ${node}
    each: { peer: healthy }
    run: at ${peer.address}:${peer.port} ping

  login:
    diagnose: It could follow the master
    at: ${node}
    run: would_follow ${leader.address}:${leader.port}

  watch:
    diagnose: Its sentinel can watch the masters of the member that watches most
    needs: [whole, vacant]
    at: ${node}
    # belay: allow text-may-run because the values are addresses from the observation
    run: |
      watcher=${steps.whole.sentinel}
      masters=$(table 'name place' masters) || exit
      echo "$masters" | while read -r name place; do
        login_for "$name" "$place"
        for kind in notification-script client-reconfig-script; do
          script=$(table $kind master "$name") && own=$(setting ${node.sentinel_file} "sentinel\s+$kind\s+$(pattern_of "$name")") || exit
          [ "$script" = - ] || [ "$script" = "$own" ] || fail "the other sentinels run $script for $name. Add it as $kind to" ${node.sentinel_file}
        done
        [ ${steps.vacant.has_sentinel} = false ] || [ "$(watcher=${node.address}:${node.sentinel_port}; table place master "$name")" = "$place" ] ||
          fail "a sentinel runs there, and does not watch $name at $place. Stop it first"
      done

  unwatched:                                # sentinels find each other through a server that both know, and then agree on one master
    diagnose: No sentinel of another cluster still looks for it
    needs: [whole, vacant]
    at: ${node}
    # belay: allow text-may-run because the values are an address and true or false
    run: |                                  # each second, a sentinel tries again, and tells the start of its ID
      type perl >/dev/null 2>&1 || fail "belay needs perl there, to check whether other sentinels look for it"
      ports=${node.port} watcher=${steps.whole.sentinel}
      [ ${steps.vacant.has_sentinel} = true ] || ports="$ports "${node.sentinel_port}
      masters=$(table name masters) && own=$(sentinel myid && for name in $masters; do table runid sentinels "$name" || exit; done) || exit
      for name in $masters; do
        places=$(table place replicas "$name") || exit
        [ "$name" = ${node.master} ] || ! echo "$places" | grep -qxF ${node.address}:${node.port} || fail "the sentinels take it for a replica of $name. Run SENTINEL RESET $name on one after the other"
      done
      known=$(values ${node.sentinel_file} "sentinel\s+known-sentinel\s+$(pattern_of ${node.master})") || exit
      [ ${steps.vacant.has_sentinel} = true ] || printf '%s\n' "$known" | grep -qF "$own" || printf '%s\n' "$known" | while read -r host port _; do
        [ -z "$host" ] || connects "$host" "$port" ||
          fail "it was in another cluster, whose sentinel at $host:$port does not answer, and may still know it. Run SENTINEL RESET on the sentinels of that cluster. Then delete the lines known-sentinel from" ${node.sentinel_file}
      done || exit
      callers=$(perl -MIO::Socket::IP -MIO::Select -e '($host, @ports) = @ARGV; ($all, $end) = (IO::Select->new, time + 3); $SIG{PIPE} = "IGNORE";
        for $port (@ports) { $one = undef;
          $one ||= IO::Socket::IP->new(LocalHost => $_, LocalPort => $port, Listen => 64, ReuseAddr => 1) for $host, "0.0.0.0";
          $one or die "belay could not listen at port $port: $!\n"; $listens{$one} = 1; $all->add($one) }
        while (time <= $end) { for $one ($all->can_read(0.2)) {
          if ($listens{$one}) { $new = $one->accept and $all->add($new); next }
          $size = sysread($one, $text{$one}, 4096, length $text{$one});
          print "$1 ", $one->peerhost, "\n" and $size = 0 if $text{$one} =~ /\r\nsentinel-([0-9a-f]{8})-/;
          if (!$size || length $text{$one} > 65536) { delete $text{$one}; $all->remove($one); close $one } } }' ${node.address} $ports) || exit
      echo "$callers" | sort -u | while read -r id host; do [ -z "$id" ] || echo "$own" | grep -q "^$id" || echo "$host"; done
    expect: . == ""
    otherwise: |
      "The sentinel at \(split("\n") | unique | join(", ")) belongs to another cluster, and still knows \($inputs.node.name). Both clusters could become one, and one would lose its data. "
      + "Run SENTINEL RESET on each sentinel of that cluster, one after the other"

  undo:                                     # see `known_too`
    diagnose: A rollback could restart each sentinel
    when: any($before.members[].unseen[]?; true)
    at: healthy
    run: can_restart_sentinel

  room: { use: common/check-redis-room, needs: [vacant], with: { node: "${node}" } }

  files:                                    # another server may have its files in the same directory
    diagnose: Read the names of its data files
    needs: [vacant]
    at: ${node}
    run: |
      [ -d ${node.data_dir} ] || fail ${node.data_dir} "is missing. Create it for the user" ${node.product}
      for key in dbfilename appenddirname appendfilename; do
        file=$(setting ${node.config_file} "$key") || exit
        [ -z "$file" ] || echo "$key:$file"
      done
      logs=$(setting ${node.config_file} appenddirname) || exit
      for manifest in ${node.data_dir}/"$${logs:-appendonlydir}"/*.manifest; do
        [ ! -e "$manifest" ] || [ "$${manifest##*/}" = "$${file:-appendonly.aof}.manifest" ] ||
          fail "$manifest belongs to another server, which would lose its data. Set another appenddirname in" ${node.config_file}
      done
    parse: keys
    out: { dump: '.dbfilename // "dump.rdb"', logs: '.appenddirname // "appendonlydir"', log: '.appendfilename // "appendonly.aof"' }

  aside:                                    # otherwise it serves its old data until the copy is complete
    act: Set its snapshot aside
    needs: [sentinel_unit, old_master, login, unwatched, undo, room, files]
    at: ${node}
    move-aside: { path: "${node.data_dir}/${steps.files.dump}", missing: ok }

  aside_logs:
    act: Set its directory of append-only files aside
    at: ${node}
    move-aside: { path: "${node.data_dir}/${steps.files.logs}", missing: ok }

  aside_log:
    act: Set an append-only file of Redis 6 aside
    at: ${node}
    move-aside: { path: "${node.data_dir}/${steps.files.log}", missing: ok }

  hold:                                     # after a reboot, Sentinel could elect it without any data
    act: Disable Redis on it until it has the data
    at: ${node}
    service: { name: "${node.service}", enabled: false }

  configure:
    act: Write the master into its configuration, and all watched masters into that of its sentinel
    at: ${node}
    # belay: allow text-may-run because the values are an address and true or false
    run: |
      set -e
      edit() { beside "$file" sed -i --follow-symlinks -E "$1" -- "$file"; }
      append() { beside "$file" tee -a -- "$file" >/dev/null; }
      file=${node.config_file}
      [ -e "$file.before-"${run.id} ] || beside "$file" cp -pT -- "$file" "$file.before-"${run.id}
      edit '/^\s*(replicaof|slaveof)\s/d'
      printf '\nreplicaof %s %s\n' ${leader.address} ${leader.port} | append
      [ ${steps.vacant.has_sentinel} = false ] || exit 0
      file=${node.sentinel_file} watcher=${steps.whole.sentinel}
      masters=$(table 'name ip port quorum down-after-milliseconds failover-timeout parallel-syncs' masters)
      [ -e "$file.before-"${run.id} ] || beside "$file" cp -pT -- "$file" "$file.before-"${run.id}
      for name in $(values "$file" 'sentinel\s+monitor' | cut -d ' ' -f 1); do
        echo "$masters" | cut -d ' ' -f 1 | grep -qxF "$name" || edit "/^sentinel \S+ $(pattern_of "$name") /Id"
      done
      edit '/^sentinel (myid|monitor|known-\S+|(config|leader)-epoch|down-after-\S+|failover-timeout|parallel-syncs) /Id'
      echo "$masters" | while read -r name ip port quorum down failover parallel; do
        printf '\nsentinel %s' "monitor $name $ip $port $quorum" "down-after-milliseconds $name $down" \
          "failover-timeout $name $failover" "parallel-syncs $name $parallel" | append
        echo | append
        set +e; login_for "$name" "$ip:$port"; set -e
        [ -z "$secret" ] || [ -n "$(setting "$file" "sentinel\s+auth-pass\s+$(pattern_of "$name")")" ] ||
          printf 'sentinel auth-pass %s "%s"\n' "$name" "$(printf '%s' "$secret" | sed 's/["\\]/\\&/g')" | append
      done
    idempotent: true
    rollback: |
      for file in ${node.config_file} ${node.sentinel_file}; do
        [ ! -e "$file.before-"${run.id} ] || { beside "$file" cp -T -- "$file.before-"${run.id} "$file" && rm -- "$file.before-"${run.id}; } || exit
      done

  known:                                    # a stopped sentinel would still count in every vote
    act: Do nothing now; in a rollback, make the sentinels forget it
    when: $steps.whole.server_known and $steps.whole.sentinel_known | not    # they must make an old master a replica when it returns
    at: leader
    run: 'true'
    idempotent: true
    # belay: allow text-may-run because the values are addresses from the observation
    rollback:
      at: leader
      run: |
        is_off ${node.address}:${node.port} || fail ${node.name} "still runs"
        sentinel myid >/dev/null || watcher=${steps.whole.sentinel}
        forget ${node.address} all
      timeout: 10m

  known_too:                                # only in its file can a sentinel forget one node, and keep a dead one
    act: Do nothing now; in a rollback while a server is down, restart each sentinel without the new node
    when: $steps.whole.server_known and $steps.whole.sentinel_known | not
    at: healthy
    serial: 1
    run: 'true'
    idempotent: true
    rollback:
      run: |
        is_off ${node.address}:${node.port} || fail ${node.name} "still runs"
        systemctl is-active --quiet ${here.sentinel_service} || exit 0
        masters=$(table 'ip name flags' masters) || exit
        replicas=$(for name in $(echo "$masters" | cut -d ' ' -f 2); do table 'ip place flags' replicas "$name" || exit; done) || exit
        [ -n "$(dead "$masters" ${node.address})$(dead "$replicas" ${node.address})" ] || exit 0
        sentinel flushconfig >/dev/null || exit
        without() { awk -v gone=${node.address} '!($1 == "sentinel" && $2 ~ /^known-/ && $4 == gone)' ${here.sentinel_file}; }
        [ "$(without)" != "$(cat ${here.sentinel_file})" ] || exit 0
        can_restart_sentinel || exit
        # belay: allow stop-without-effect because the sentinel starts again at once, and Redis runs on
        systemctl stop ${here.sentinel_service} && text=$(without) && printf '%s\n' "$text" | beside ${here.sentinel_file} tee -- ${here.sentinel_file} >/dev/null
        status=$?
        systemctl start ${here.sentinel_service} || exit
        for _ in $(seq 50); do sentinel myid >/dev/null 2>&1 && break; sleep 0.2; done
        exit $status
      timeout: 5m

  start:
    act: Start and enable Redis and its sentinel. Until it has the data, Sentinel cannot elect it
    at: ${node}
    effect: { join: "${node}" }
    run: |                                  # only after_start bars the empty server, so nothing else may start or delay it
      systemctl enable --quiet --now ${node.sentinel_service} || fail "its sentinel has not started. See journalctl -u" ${node.sentinel_service}
      systemctl start ${node.service} && after_start && systemctl enable ${node.service} || exit
      [ -e ${node.data_dir}/${steps.files.dump} ] || let_save ${node.address}:${node.port}    # repl-diskless-load writes no file
    timeout: ${patience}
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      # belay: allow text-may-run because the value is true or false
      run: |
        ! is_running || { info=$(redis info) && check_keeps_keys "$info"; } || exit    # guards judge only the servers that the master lists
        systemctl disable --now ${node.service} || exit
        [ ${steps.vacant.has_sentinel} = false ] || exit 0
        if [ ${steps.vacant.at_boot} = true ]; then systemctl stop ${node.sentinel_service}; else systemctl disable --now ${node.sentinel_service}; fi

  users:
    verify: It has every ACL user of the master
    at: ${node}
    run: same_users ${leader.address}:${leader.port}
    within: 20s

  sentinel_users:
    verify: Its sentinel has every ACL user of the other sentinels
    at: ${node}
    # belay: allow text-may-run because the value is an address from the observation
    run: |
      sentinel_login
      at() { ask "$sentinel_user" "$sentinel_secret" "$@"; }
      same_users ${steps.whole.sentinel} "$watcher"
    within: 20s

  healthy:
    verify: It has copied the data, and its sentinel has found the others
    expect: |
      $cluster.members | any(.name == $inputs.node.name and .healthy
        and $steps.whole.masters - [.watches[] | select((.verdict | startswith("OK")) and (.sentinels | length > 1)) | .name] == [])
    otherwise: |
      if $cluster.members | any(.name == $inputs.node.name and .healthy)
      then "The sentinel on \($inputs.node.name) has not found the other sentinels of every master (\($steps.whole.masters | join(", ")))"
      else "\($inputs.node.name) does not follow the master. Check masterauth and the log of Redis there" end
    within: ${patience}
    every: 1s
    steady: 3

  seen:
    verify: The other sentinels reach its sentinel
    expect: |
      [$cluster.members[].watches[]? | select(.name == $inputs.node.master)] | all(.sentinels | index($inputs.node.address) != null)
    otherwise: '"Another sentinel does not reach the one on \($inputs.node.name). Check its announce-ip and announce-port, and the firewall"'
    within: 1m
    every: 1s
    steady: 2

  answers:                                  # a sentinel takes a silent server for down only after down-after-milliseconds
    verify: The sentinels get answers from it, and its sentinel gets answers from the members
    at: ["healthy - ${node}", "${node}"]
    each: { peer: ["healthy - ${node}", "${node}"] }
    run: |
      case ${node.name} in ${here.name} | ${peer.name}) has_sentinel || exit 0 ;; *) exit 0 ;; esac
      at ${peer.address}:${peer.port} ping >/dev/null || exit    # a sentinel lists a new replica only after up to 10 s
      for _ in $(seq 20); do                # the age of a ping without an answer is 0 only after an answer
        silent=$(for kind in master replicas sentinels; do table 'ip place last-ping-sent' $kind ${here.master} || exit; done) || exit
        silent=$(echo "$silent" | awk -v peer=${peer.address} '$1 == peer && $3 != 0 { print $2 }')
        [ -n "$silent" ] || exit 0
        sleep 0.13
      done
      fail "its sentinel gets no answer from" $silent". Check the firewall, and the passwords"
    within: 20s

  written:
    verify: It has finished its append-only file, if it keeps one
    expect: $cluster.members | any(.name == $inputs.node.name and .rewrites_aof == false)
    otherwise: '"\($inputs.node.name) has not finished its append-only file, so a restart would lose its keys. Check its disk"'
    within: ${patience}
    every: 1s
