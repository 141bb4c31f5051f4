runbook: etcd/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, default: start, help: what happens to it }

steps:
  check:
    diagnose: ${node} will find its data, has the quota for it, and does not have ETCD_FORCE_NEW_CLUSTER
    at: ${node}
    run: |
      check_start
      all=$(settings) || exit
      has() { printf '%s\n' "$all" | grep -qiE "^[^#]*$1"; }
      if has "data.dir[=:] *[\"']?[[:alnum:].]" || has "data.dir[=:] *[\"']* *\$" || { has 'config.file[= ].?/' && ! has 'data-dir.?:'; }; then
        fail "belay cannot tell which data it would start from. Give data-dir as a full path; with a config-file, etcd reads only that file"
      fi
      data=$(path_of data.dir "$all" | tail -n 1) log=$(path_of wal.dir "$all" | tail -n 1)
      [ -n "$data" ] || data=${node.data_dir}
      has data.dir || case $data in *.etcd) ;; *) fail "no setting names its data, so it would start empty. Set ETCD_DATA_DIR=$data" ;; esac
      ls "$${log:-$data/member/wal}"/*.wal >/dev/null 2>&1 ||
        fail "belay finds no data in $${log:-$data}, and without it etcd could start a cluster of its own. Mount its disk, correct its settings, or replace the node"
      check_runs_from "$data"
      # It reads the files from its last snapshot on. Their names are NUMBER-INDEX.wal and TERM-INDEX.snap.
      files=$(ls "$${log:-$data/member/wal}") && snapshots=$(ls "$data/member/snap") || exit
      snapshot=$(echo "$snapshots" | sed -nE 's/^[0-9a-f]{16}-([0-9a-f]{16})\.snap$/\1/p' | tail -n 1 | tr -dc 0-9a-f) next=
      for file in $(echo "$files" | sed -nE 's/^([0-9a-f]{16}-[0-9a-f]{16})\.wal$/\1/p'); do
        number=$((0x$${file%-*}))
        if [ $((0x$${file#*-})) -le $((0x0$snapshot)) ] || [ "$number" = "$next" ]; then next=$((number + 1)); else next=; fi
      done
      deleted=$(find /proc/[0-9]*/fd -lname "$(realpath -- "$${log:-$data/member/wal}")/*.wal (deleted)" 2>/dev/null)
      [ -n "$next" ] && [ -z "$deleted" ] || fail "it would not start: a file of its log is missing in $${log:-$data/member/wal}. Replace the node"
      # The record of a snapshot with an index. The log of a member that got one from its leader has a gap before it.
      [ -n "$snapshot" ] || ! LC_ALL=C grep -qzE "$(printf '\010\005\020[\200-\377]{0,4}[\001-\177]\032.\010[\001-\377]')" -- "$${log:-$data/member/wal}"/*.wal ||
        fail "it may not start: its snapshots are missing in $data/member/snap. Put them back, or replace the node"
      [ "$data" -ef ${node.data_dir} ] || [ ! -d ${node.data_dir}/member ] || fail "it would start from $data, but data_dir in the inventory is" ${node.data_dir}
      unit=$(systemctl show -p User -p Group -p SupplementaryGroups -p DynamicUser -p LogsDirectory etcd) && user=$(printf '%s\n' "$unit" | sed -n 's/^User=//p') || exit
      as_server() ( cd / && runuser -u "$user" $(printf ' -G %s' $(id -Gn "$user") $(printf '%s\n' "$unit" | sed -n 's/.*Groups*=//p')) -- "$@" )
      [ -z "$user" ] || for file in "$data" "$data/member/snap" "$data/member/snap/db" "$${log:-$data/member/wal}" "$${log:-$data/member/wal}"/*.wal; do
        # With DynamicUser, only the unit has a way there.
        case $unit in *DynamicUser=yes*) [ "$(stat -Lc %U -- "$file")" = root ] || continue ;; esac
        as_server test -w "$file" || fail "it would not start: the user $user cannot write $file"
      done
      outputs=$(one_per_line "$all" | awk 'tolower($0) ~ /^[^#]*log.outputs/ { found = $0; list = 1; next }
        list && /^ *(- |#|$)/ { if (/^ *-/) found = found $0; next } { list = 0 } END { print found }' | grep -oE '/[[:alnum:]_./+@-]+')
      [ -z "$user" ] || for file in $outputs; do
        for own in /dev $(printf '%s\n' "$unit" | sed -n 's/^LogsDirectory=//p'); do    # systemd gives it that directory
          case $file in "$own"/* | /var/log/"$own"/*) [ "$own" != /dev ] && [ -e "$file" ] || continue 2 ;; esac
        done
        [ -e "$file" ] || file=$${file%/*}
        as_server test -w "$file" || fail "it would not start: the user $user cannot write $file (log-outputs)"
      done
      for file in $(path_of '[a-z].file' "$(one_per_line "$all" | grep -iE '(key|cert|ca|crl).file')"
          path_of priv-key "$all"; path_of pub-key "$all"; path_of config.file "$(one_per_line "$all")"); do
        if [ -z "$user" ]; then test -r "$file"; else as_server test -r "$file"; fi || fail "it would not start: the user $${user:-root} cannot read $file"
      done
      check_room "$${log:-$data/member/wal}" "$data/member/snap"
      size=$(stat -c %s "$data/member/snap/db") && quota=$(quota_of "$all") && cluster=$(cluster_of_log "$${log:-$data/member/wal}") || exit
      [ -n "$cluster" ] || fail "belay cannot read the first file of its log in $${log:-$data/member/wal}, so it may not start. Replace the node"
      printf 'size=%s\nquota=%s\ncluster=%s\n' "$size" "$quota" "$cluster"
    parse: keys
    expect: |                               # etcdctl snapshot restore makes the data of a new cluster
      .cluster == ($before.id // .cluster)
      and (map_values(tonumber) | .quota < 0 or .quota > .size or ($before.members | any(.alarms // "" | contains("NOSPACE"))))
    otherwise: |
      if .cluster != ($before.id // .cluster)
      then "It has the data of another cluster, perhaps a restored snapshot, and would serve alone. Put its own data back, or replace the node"
      else "It has \(.size) bytes of data, and would start with a quota of \(.quota). That blocks the writes on all members. Raise ETCD_QUOTA_BACKEND_BYTES" end
    out: { quota: .quota | tonumber, size: .size | tonumber }

  identity:                                 # two processes would take each other's connections
    diagnose: Its data is that of ${node}, and no copy of another member's
    when: $before.agreed and ($before.members | any(.name == $inputs.node.name and (.healthy | not)))
    at: ${node}
    run: find_log && own=$(cluster_of_log "$log" 3) && printf %x "$own"
    expect: . as $id | $before.members | all(.id != $id or .name == $inputs.node.name)
    otherwise: '. as $id | "It has a copy of the data of \($before.members[] | select(.id == $id).name), and would start as that member. Replace the node"'

  restored:                                 # with its own name and token, a restored snapshot has the IDs of this cluster
    diagnose: Its data is no snapshot that was restored since it last ran
    when: $before.leader != null and ($before.members | any(.name == $inputs.node.name and (.healthy | not)))
    at: ${node}
    run: |
      find_log
      set -- "$data"/member/snap/0000000000000001-000000000000000?.snap
      [ -e "$1" ] || exit 0
      restored=$(stat -c %Y -- "$1") && times=$(data_times) || exit
      [ "$${times#* }" -gt $((restored + 1)) ] ||
        fail "its data is a restored snapshot, and belay cannot tell whether the others began from the same one. It would apply their log to other data. Replace the node"

  # belay: allow lost-answer because the next step needs an answer from one member
  sizes:
    diagnose: Read how much data the other members have
    when: $before.agreed and ($before.members | all(.name != $inputs.node.name or (.healthy | not)) and all(.alarms // "" | contains("NOSPACE") | not))
    at: healthy
    empty: ok
    max_failures: 100%                      # a member that has failed since must not keep this one from starting
    run: etcdctl --endpoints=${here.client_url} endpoint status -w json
    parse: json
    out: { bytes: '.[0].Status.dbSize | tonumber' }

  behind:
    diagnose: Its quota is also enough for the data that it has missed
    when: $before.agreed and ($before.members | any(.healthy) and all(.name != $inputs.node.name or (.healthy | not)) and all(.alarms // "" | contains("NOSPACE") | not))
    expect: ([$steps.sizes.nodes[]?.bytes] | max) as $size | $steps.check.quota < 0 or $size != null and $steps.check.quota > $size
    otherwise: |
      [$steps.sizes.nodes[]?.bytes] | if . == [] then "No member says how much data it has" else
      "The members have \(max) bytes of data, and \($inputs.node.name) would start with a quota of \($steps.check.quota). That blocks the writes on all members. Raise ETCD_QUOTA_BACKEND_BYTES" end

  # belay: allow lost-answer because the next step needs its answer, and that of one member
  logs:                                     # the others may have deleted much since, and it applies each write before the compaction
    diagnose: Read how much log it has missed
    when: $steps.check.quota >= 0 and [$steps.sizes.nodes[]?] != []
    at: ["${node}", healthy]
    max_failures: 100%
    run: log_files
    parse: { lines: '^[0-9a-f]+-(?<first>[0-9a-f]{16})\.wal (?<megabytes>[0-9]+)$' }
    out: { files: 'map({first, megabytes: (.megabytes | tonumber)})' }

  missed:                                   # by the first index in each name. A member that is cut off still writes to its log
    diagnose: Compare the logs
    when: $steps.check.quota >= 0 and [$steps.sizes.nodes[]?] != []
    out:
      megabytes: |
        [$steps.logs.nodes[]? | select(.node == $inputs.node.name).files | max_by(.first)][0] as $own
        | [$steps.logs.nodes[]? | select($own != null and .node != $inputs.node.name)
           | ([.files[].first | select(. <= $own.first)] | max) as $shared
           | [0, ([.files[] | select(.first >= $shared).megabytes] | add // 0) - if $shared == null then 0 else $own.megabytes end] | max] | min

  replay:
    diagnose: Its quota is enough for that log
    when: $steps.check.quota >= 0 and [$steps.sizes.nodes[]?] != []
    expect: $steps.missed.megabytes | . != null and $steps.check.size + . * 2000000 < $steps.check.quota
    otherwise: |
      $steps.missed.megabytes | if . == null then "belay could not read the log files of \($inputs.node.name) and of another member" else
      "It may replay \(.) MB of log, and its alarm could block all writes. Set ETCD_QUOTA_BACKEND_BYTES=\($steps.check.size + (. + 64) * 2000000) there, until it has caught up" end
