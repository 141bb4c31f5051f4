runbook: patroni/check-leader
summary: Check that the next leader would serve like the old one. belay runs it before it moves leadership, also in a rollback.
inputs:
  node: { type: node, help: the member that leads now }
  to: { type: nodes, help: the members that may lead next }

steps:
  address:
    diagnose: Clients could work with it
    expect: $before.members | all(.trouble == null or (.name | IN($inputs.to[].name) | not))
    otherwise: '[$before.members[] | select(.trouble != null) | "\(.name): \(.trouble)"] | join("; ")'

  cascade:                                  # Patroni ignores the tag of a leader
    diagnose: Each replica would get its changes from the next leader, or from a replica that does
    expect: |
      all($inputs.to[].member_name; . as $next
        | ([$before.members[] | select(.id != $next) | {key: .id, value: .tags.replicatefrom} | select(.key != .value)] | from_entries) as $source
        | $source | keys | all(reduce $before.members[] as $hop (.; $source[. // "" | tostring]) == null))
    otherwise: |
      "Replicas would follow each other in a circle. Change a tag replicatefrom, or choose one of them with --to: "
      + ([$before.members[] | select(.tags.replicatefrom != null) | "\(.name) follows \(.tags.replicatefrom)"] | join(", "))

  login:                                    # the request deletes a key that does not exist, so Patroni writes nothing
    diagnose: Patroni accepts requests of belay
    at: ${node}
    run: |
      said=$(rest --max-time 8 ${node.api}/config --request PATCH --data '{"belay_trial": null}' 2>&1) || fail "$said. Check curl_config in the inventory"

  restart: { use: patroni/check-postgres, with: { node: "${node}" } }   # a switchover restarts it

  own_address: { use: patroni/check-address, with: { node: "${node}" } }

  api:
    diagnose: The old leader reaches Patroni on the next one
    at: ${node}
    each: { next: "${to}" }
    run: said=$(rest --max-time 4 --url ${next.member.api_url} 2>&1) || fail "$said. Check restapi.connect_address and the firewall of" ${next.name}

  quorum:                                   # Patroni would promote the next leader without comparing it with the other replicas
    diagnose: No write can be confirmed without the next leader
    at: ${node}
    run: |
      sql -c "select current_setting('synchronous_standby_names') from pg_stat_replication where sync_state = 'quorum'
        having count(*) > substring(current_setting('synchronous_standby_names') from '[0-9]+')::int"
    expect: . == ""
    otherwise: '"With \(.), a switchover can lose confirmed writes. Change synchronous_mode from quorum to true for this time, with patronictl edit-config"'

  databases: { use: patroni/check-databases, with: { nodes: "${to}" } }

  tls:
    diagnose: The next leader offers TLS, if it is switched on
    at: ${to}
    run: check_certificates ${here.member.host} ${here.member.port}

  hook:
    diagnose: The next leader could commit, and has the scripts for its promotion and its archive
    at: ${to}
    run: |
      command=$(sql -c "select current_setting('archive_command')") && has_scripts archive_command "$command" || exit
      check_promotion callbacks.on_role_change

  archive:                                  # as a replica, it no longer archives what is left
    diagnose: The old leader can archive its log
    at: ${node}
    run: unarchived
    timeout: 90s
    expect: . == ""
    otherwise: '"It has not archived \(.) within 30 s, so the switchover could leave a gap in the archive. Repair archive_command, or let it catch up"'

  slots:
    diagnose: Read the physical slots
    at: ["${node}", "${to}"]
    run: |
      config=$(rest --max-time 4 ${here.api}/config) &&
        slots=$(sql -c "select coalesce(json_agg(json_build_object('name', slot_name, 'active', active, 'position', restart_lsn - '0/0', 'behind', case when not pg_is_in_recovery()
            then not active or pg_current_wal_lsn() - restart_lsn > 2 * pg_size_bytes(current_setting('wal_segment_size')) end,
            'far', case when not pg_is_in_recovery() then pg_current_wal_lsn() - restart_lsn > pg_size_bytes(coalesce(current_setting('wal_keep_size', true), '0')) / 2 end)), '[]')
          from pg_replication_slots where slot_type = 'physical' and not temporary") &&
        all=$(configuration) && oldest=$(sql -c "$oldest_log") && printf '[%s, %s, "%s", %s]' "$config" "$slots" "$(configured postgresql.use_slots "$all")" "$oldest"
    parse: json
    out:
      oldest: .[3]
      needed: '[.[1][] | select(.position != null and (.name | IN($before.members[].id | ascii_downcase | gsub("[-.]"; "_"))))]'
      list: |                               # an entry without a name matches by its other keys
        [(.[0].ignore_slots[]? | select(.type != "logical" and .database == null and .plugin == null).name), (select(.[2] == "False") | null)] as $ignored | (.[0].slots // {} | keys) as $permanent
        | .[1] | map(if .name | IN($before.members[].id | ascii_downcase | gsub("[-.]"; "_")) then select(.far != false)
          else . + {ignored: ((.name | IN($ignored[])) or ($ignored | any(. == null)))} | . + {dropped: (.active and (.ignored or (.name | IN($permanent[])) | not))}
            | select(.ignored or .dropped or (.name | IN($permanent[]))) end)

  known_slots:                              # Patroni cannot drop a slot while it is in use
    diagnose: Patroni knows each slot that a client of the leader uses
    expect: '[$steps.slots.nodes[] | select(.node == $inputs.node.name).list[] | select(.dropped)] == []'
    otherwise: |
      "The next leader would lack the slot \([$steps.slots.nodes[].list[] | select(.dropped).name] | join(", ")), so its client would stop. Add it to `slots` with patronictl edit-config"

  same_slots:
    diagnose: The next leader has those that Patroni ignores
    expect: $steps.slots.nodes | [.[] | select(.node == $inputs.node.name).list[] | select(.ignored).name] as $old | all($old - [.list[].name] == [])
    otherwise: '"Patroni does not move the slots in ignore_slots, nor any without use_slots. Create them on the next leader: \([$steps.slots.nodes[].list[] | select(.ignored).name] | unique | join(", "))"'
    out:
      behind: |                             # before 3.2, Patroni makes a permanent slot anew at the promotion
        $steps.slots.nodes as $all | $all[] | select(.node == $inputs.node.name)
        | [.list[] | select(.behind and .position != null)
          | . as $old | select($all | all(.list | any(.name == $old.name and .position != null and .position <= $old.position)) | not).name]
        + [.needed[] | select(.position < ([$all[].oldest] | max)).name] | unique   # a new copy has no older log

  kept_log:
    diagnose: It keeps the log that their clients still need
    expect: $steps.same_slots.behind == []
    otherwise: '"Only the old leader keeps the log for the slot \($steps.same_slots.behind | join(", ")). Let its client connect and catch up first"'

  changes:                                  # Patroni copies a logical slot to a new member, but not the older log that it points to
    diagnose: The next leader has the log of each logical slot
    at: ${to}
    run: |
      for _ in $(seq 30); do
        slot=$(slot_without_log) || exit
        [ -n "$slot" ] || exit 0
        sleep 1
      done
      fail "it lacks the log of the slot $slot, so the client of this slot would lose changes. Let that client catch up first"
    timeout: 90s

  loaded:                                   # the guard `same_access` can only compare the files
    diagnose: The old and the next leader have loaded their files
    at: ["${node}", "${to}"]
    run: |
      sql -c "select file from unnest(array[current_setting('hba_file'), current_setting('ident_file')] || array(
          select setting from pg_settings where name in ('ssl_ca_file', 'ssl_crl_file') and setting <> '' and current_setting('ssl')::bool
          union all select case when named[1] ~ '^/' then '' else substring(rules from '.*/') end || named[1] from current_setting('hba_file') rules,
            regexp_matches(regexp_replace(pg_read_file(rules), '#.*', '', 'gn'), '(?:[[:space:],]@|^include[a-z_]* +)([^[:space:],]+)', 'gn') named
          union all select unnest(array[sourcefile, 'postgresql.auto.conf']) from pg_file_settings
          where sourcefile <> current_setting('config_file'))) file   -- belay reloads the old leader, and a promotion may reload the next one
        where (pg_stat_file(file, true)).change > pg_conf_load_time()"
    expect: . == ""
    otherwise: '"\(split("\n")[0]) has changed since PostgreSQL read it, so belay does not know who may log in, or which settings hold. Reload PostgreSQL there"'

  consumers:                                # PostgreSQL stops only when they have confirmed all changes, and no member takes writes until then
    diagnose: Its replicas and the clients of its slots confirm what they get
    at: ${node}
    run: await_consumers
    timeout: 90s

  publishers:                               # the password stays in psql
    diagnose: Connect to the publisher of each subscription
    at: ["${node}", "${to}"]
    run: |
      ids=$(sql -c 'select oid from pg_subscription where subenabled') && export PGCONNECT_TIMEOUT=5 || exit
      for id in $ids; do
        said=$(printf '%s\n' "select subconninfo as info from pg_subscription where oid = $id \gset" '\connect -reuse-previous=off :info' | sql -v ON_ERROR_STOP=1 2>&1) && continue
        # An open connection outlives a password that has changed.
        echo "select json_build_object('name', subname, 'error', split_part(:'said', chr(10), 1),
          'runs', exists (select from pg_stat_subscription where subid = $id and received_lsn is not null)) from pg_subscription where oid = $id" |
          sql -v ON_ERROR_STOP=1 -v said="$${said#*connect: }" || exit
      done
    timeout: 5m
    out: { failed: 'split("\n") | map(fromjson)' }

  subscriptions:
    diagnose: The next leader reaches those that work on the old one
    expect: |
      [$steps.publishers.nodes[] | select(.node == $inputs.node.name).failed[] | select(.runs | not).name] as $broken
      | [$steps.publishers.nodes[] | select(.node != $inputs.node.name).failed[].name] - $broken == []
    otherwise: |
      [$steps.publishers.nodes[] | select(.node != $inputs.node.name).failed[] | "\(.name) (\(.error))"] | unique
      | "The next leader cannot log in to the publisher of \(join(", ")), so this subscription would stop. Check its password, and pg_hba.conf and the firewall of the publisher"

  name:                                     # PostgreSQL knows a synchronous replica only by its name
    diagnose: No other client can confirm writes in the name of the next leader
    at: ${node}
    run: sql -c "select lower(application_name) from pg_stat_replication where state <> 'backup' group by 1 having count(*) > 1"
    expect: split("\n") | all(IN($inputs.to[].member_name | ascii_downcase) | not)
    otherwise: '"Two clients replicate under the name \(split("\n") | join(", ")), so writes could be lost. Give the other one an application_name of its own"'

  follow:
    for: { member: members }
    steps:
      one: { use: patroni/check-follower, with: { node: "${member}", old: "${node}", to: "${to}" } }

  settings:                                 # without places, tuning, and what Patroni sets for each role. A command may contain a password
    diagnose: Read the settings of the members
    needs: []
    at: ["${node}", "${to}"]
    run: |
      sql -c "select name || '=' || left(md5(case when source !~ 'user|database|client' then setting else   -- a setting of this session hides that of the server
          coalesce((select setting from pg_file_settings where lower(name) = lower(own.name) order by seqno desc limit 1), boot_val, '') end), 8)
          || case when pending_restart <> pg_is_in_recovery() then   -- the next leader may already use the value that waits for a restart of the old one
            '|' || left(md5(coalesce((select setting from pg_file_settings where lower(name) = lower(own.name) order by seqno desc limit 1), '')), 8) else '' end
        from pg_settings own where (pg_is_in_recovery() or setting <> '(disabled)')
        and name !~ '_file$|director|^(listen_addresses|port|cluster_name|synchronous_standby_names|.*transaction_read_only|application_name|wal_buffers|wal_keep_size)$'
        and category !~ '^(Resource|Query Tuning|Reporting|Statistics|File Loc|Preset|Autovacuum|Replication / Standby|Write-Ahead Log / .*(Recovery|Checkpoints))'
        union all select name || '=' || (setting <> '') || case when name = 'ssl_ca_file' and setting <> '' and current_setting('ssl')::bool
          then md5(pg_read_binary_file(setting)) else '' end from pg_settings where name in ('ssl_ca_file', 'ssl_crl_file')
        union all select 'custom_settings=' || left(md5(coalesce(string_agg(name || '=' || setting, ',' order by name), '')), 8)
        from pg_file_settings where applied and name like '%.%' and lower(name) not in (select lower(name) from pg_settings)" || exit
      all=$(configuration) || exit        # a callback may move the address of the clients
      echo callbacks=$(printf '%s\n' "$all" | sed -nE 's/^postgresql[.](callbacks[.][a-z_]+|pre_promote)=.+/\1/p' | sort).
      file=$(sql -c "select current_setting('ssl_cert_file') where current_setting('ssl')::bool") && cd ${here.data_dir} || exit
      [ -n "$file" ] || exit 0
      lists=$(revocation_lists) || exit
      echo revoked_certificates=$(printf '%s\n' "$lists" | while read -r list; do [ -z "$list" ] || as_postgres cat -- "$list"; done |
        each_pem crl -text | grep 'Serial Number:' | sort -u | cksum)
      names=$(openssl x509 -noout -subject_hash -issuer_hash -in "$file") && text=$(openssl x509 -noout -text -in "$file") || exit
      set -- $names $(printf '%s\n' "$text" | sed -n '/Authority Key Identifier/ { n; s/keyid://; p; }')
      # Each node makes a self-signed certificate of its own, and clients do not verify it.
      if [ "$1" = "$2" ]; then echo certificate_issuer=self; else echo "certificate_issuer=$2 $3"; fi
      [ "$1" != "$2" ] || exit 0
      echo "certificate_chain=$(as_postgres grep -c 'BEGIN CERTIFICATE' "$file")"
      # Clients may verify each name. Those of this one machine count as one.
      names=$(printf '%s\n' "$text" | grep -oE '(DNS|IP Address):[^, ]+' || printf '%s\n' "$text" | sed -n 's/^ *Subject:.*CN *= *\([^,]*\).*/:\1/p')
      echo certificate_names=$(printf '%s\n' "$names" | cut -d : -f 2- | while read -r name; do
        case $name in
          ${here.address} | ${here.member.host}) echo own-address ;;
          ${here.name} | ${here.name}.* | ${here.member_name} | ${here.member_name}.* | "$(hostname -s)" | "$(hostname -s)".*) echo own-name ;;
          *) echo "$name" ;;
        esac
      done | tr '\n' ,)
    parse: keys
    expect: length > 0
    otherwise: '"belay could not read its settings"'
    out: { values: . }

  compare:
    diagnose: Compare them
    out:
      differences: |
        $steps.settings.nodes | map(select(.node == $inputs.node.name))[0].values as $old
        | map(.node as $next | [.values | to_entries[] | select(if .key == "certificate_names" then ($old[.key] // "" | split(",")) - (.value | split(",")) - [""] != []
            elif .key == "certificate_chain" then .value == "1" and ($old[.key] // "1") != "1"
            else ([.value, $old[.key] // .value | split("|")] | .[0][0] != .[1][0] and (.[1][1] == null or .[0][1] != .[1][1])) and [.key, $old[.key]] != ["certificate_issuer", "self"] end).key] - ($inputs.node.may_differ | [splits("[, ]")])
          | select(. != []) | "As the leader, \($next) would have other settings: \(join(", "))")

  same_settings:                            # many matter only on a leader, such as archive_command
    diagnose: The next leader has the same settings
    expect: $steps.compare.differences == []
    otherwise: '"\($steps.compare.differences[0]). Make them equal, or name them in the variable may_differ of the inventory"'

  backups:                                  # the rules for the members may differ: the step `follow` tries them
    diagnose: Read the rules for other replication clients
    at: ["${node}", "${to}"]
    run: sql -v ON_ERROR_STOP=1
    stdin: |
      select concat_ws(' ', type, array_to_string(user_name, ','), address, netmask, auth_method) from pg_hba_file_rules
      where database = '{replication}' and address !~ '^(127[.]|::1|localhost)'
    out: { rules: 'split("\n") | map(select(split(" ")[2] | IN($before.members[].host) | not))' }

  same_backups:
    diagnose: The next leader accepts them too
    expect: |                               # the first rule that matches decides
      def method: split(" ")[-1];
      $steps.backups.nodes | map(select(.node == $inputs.node.name))[0].rules as $old
      | all(.rules | . == $old or $old - . == [] and (.[:[index($old[]) + 1, 0] | max] | . == $old or (map(method) | unique | length == 1)))
    otherwise: |
      $steps.backups.nodes | map(select(.node == $inputs.node.name))[0].rules as $old | (map($old - .rules) | add | first) as $missing
      | if $missing then "pg_hba.conf of the next leader lacks a rule for replication, so backups may stop: \($missing)"
        else "pg_hba.conf of the next leader has other rules for replication before those of the old one, so backups may stop. Make them equal" end

  limits:                                   # a replica with less than its leader stops
    diagnose: The other replicas have its limits
    expect: |
      [$before.members[] | select((.healthy or .receiver == "streaming") and .name != $inputs.node.name)] as $replicas
      | [$replicas[] | select(.name | IN($inputs.to[].name)).limits | to_entries[] | . as $next | $replicas[] | .limits[$next.key] >= $next.value] | all
    otherwise: '"A replica would stop, because the next leader has a higher max_connections or a similar limit. First run: belay rolling-restart --set only=pending"'

  direct:                                   # belay makes it synchronous, and the writes would wait for it in vain
    diagnose: The next leader streams from the old one
    when: $before.members | any(.tags.replicatefrom != null and (.name | IN($inputs.to[].name)))
    at: ${node}
    run: sql -c 'select application_name from pg_stat_replication'
    expect: split("\n") as $direct | $before.members | all(.tags.replicatefrom == null or (.name | IN($inputs.to[].name) | not) or (.id | IN($direct[])))
    otherwise: |
      split("\n") as $direct | [$before.members[] | select(.tags.replicatefrom != null and (.name | IN($inputs.to[].name)) and (.id | IN($direct[]) | not))][0]
      | "\(.name) gets its changes from \(.tags.replicatefrom), so it could miss the last writes. Delete its tag replicatefrom, or choose another one with --to"

  files:                                    # a reload that fails keeps the old rules
    for: { next: "${to}" }
    steps:
      one: { use: patroni/check-postgres, with: { node: "${next}" } }
