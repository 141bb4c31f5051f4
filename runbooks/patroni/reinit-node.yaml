runbook: patroni/reinit-node
summary: Copy the data of a replica again from the leader, when it cannot follow any more.
verb: reinit-node
inputs:
  node: { type: node, state: member, help: the replica whose data is replaced }
  emptied: { type: bool, default: false, help: "go on although it has data for tables that are empty on the member that gives the copy" }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  behind:
    diagnose: Another member is the leader
    expect: $before.members | any(.leader and .running and .name != $inputs.node.name)
    otherwise: '"\($inputs.node.name) is the leader, or the cluster has none"'

  runs:
    diagnose: Patroni runs on ${node}
    at: ${node}
    run: said=$(own_state 2>&1) || fail "only Patroni can make the copy, and it does not answer. Start it there. $said"

  places:                                   # Patroni deletes the directory of the log, and a link in place of the data
    diagnose: Patroni can make the directories of ${node} again
    at: ${node}
    run: |
      data=${node.data_dir} && cd / || exit
      [ ! -L "$${data%/}" ] || fail "$data is a link. Patroni would delete it, and copy the data to another disk. Use belay replace-node"
      disk=$(inner_disk) || exit
      [ -z "$disk" ] || fail "Patroni could not delete $disk, because a disk is mounted there. Mount it outside of the data directory, and put a link in its place"
      for place in "$data"/ "$data"/pg_tblspc/*/; do
        [ ! -d "$place" ] || foreign=$(find "$place" -mindepth 1 -maxdepth 1 -type d ! -user postgres -print -quit) || exit
        [ -z "$${foreign:-}" ] || fail "Patroni could not delete $foreign, and the copy needs an empty directory. Move that away"
      done
      for place in "$data"/pg_tblspc/*/; do
        [ ! -d "$place" ] || other=$(find "$place" -mindepth 1 -maxdepth 1 ! -name PG_${node.version}_'*' -printf %f -quit) || exit
        [ -z "$${other:-}" ] || fail "Patroni would also delete $(realpath -- "$place")/$other, which is not a part of its tablespace. Move that away"
      done
      [ -L "$data/pg_wal" ] || exit 0
      log=$(realpath -m -- "$data/pg_wal") || exit
      ! mountpoint -q "$log" && as_postgres test -w "$${log%/*}/" ||
        fail "Patroni would empty $log, but could not delete it, and would stop there. Move the log into a directory whose parent belongs to postgres"
      other=$(LC_ALL=C find "$log" -mindepth 1 -maxdepth 1 -regextype posix-extended ! -regex '.*/([0-9A-F]{8}([0-9A-F]{16})?([.].*)?|archive_status|summaries|xlogtemp.*|RECOVERY.*)' -print -quit) || exit
      [ -z "$other" ] || fail "Patroni would also delete $other, which is not a part of its log. Move that away"
      next=$(log_dir) || exit
      [ -n "$next" ] || fail "the copy would put its log beside the data, and not in $log. Set waldir under postgresql.basebackup, and reload Patroni"
      [ ! -L "$${next%/}" ] || fail "its waldir $next is a link. Patroni would delete its target, and the copy would fail. Set waldir to $log, and reload Patroni"

  keys:                                     # by their contents, because a server that is down does not tell its settings
    diagnose: Read the TLS keys in the data directory of each
    at: ["${node}", leader, "healthy - ${node}"]
    run: |
      [ -d ${here.data_dir} ] || exit 0
      cd ${here.data_dir} && as_postgres find . -ignore_readdir_race -type d '(' -path ./base -o -path ./global -o -path ./log -o -path './pg_*' ')' -prune \
        -o ! -type l ! -user postgres ! -readable -prune -printf 'closed %p\n' \
        -o -type f -size -100k -exec grep -qs '^-----BEGIN .*PRIVATE KEY' {} ';' -exec sha256sum {} +
    expect: $here.name != $inputs.node.name or (split("\n") | all(startswith("closed ") | not))
    otherwise: '"The user postgres cannot read \(capture("closed [.]/(?<file>.*)").file), which may hold a key. The copy would delete it. Move it out of the data directory"'
    out: { sums: split("\n"), gives: $here.member | .leads or .tags.clonefrom == true }

  own_key:
    diagnose: The copy would not replace a key of ${node}
    expect: '[$steps.keys.nodes[] | select(.node == $inputs.node.name).sums[]] as $own | $steps.keys.nodes | all(.gives and $own - .sums != [] | not)'
    otherwise: |
      [$steps.keys.nodes[] | select(.node == $inputs.node.name).sums[]] as $own | [$steps.keys.nodes[] | select(.gives) | ($own - .sums)[]][0]
      | "The copy would delete its own TLS key \(sub("^\\S+ +[.]/"; "")). Move its key and certificate out of the data directory, and put them back afterwards"

  altered:                                  # from the file, because a server that is down does not tell its settings. A value may be a password
    diagnose: Read the settings and rules that each has in its data directory
    at: ["${node}", leader, "healthy - ${node}"]
    run: |
      included=$([ ! -e ${here.data_dir}/postgresql.base.conf ] || { cd ${here.data_dir} && as_postgres sed -nE \
        "s,^\\s*include_dir[ =]+'([^/'][^']*)'.*,\\1/*.conf,p; s,^\\s*include(_if_exists)?[ =]+'([^/'][^']*)'.*,\\2,p" postgresql.base.conf; }) || exit
      for file in postgresql.auto.conf postgresql.base.conf pg_hba.conf pg_ident.conf $([ -z "$included" ] || { cd ${here.data_dir} && echo $included; }); do
        [ -e ${here.data_dir}/$file ] || continue
        lines=$(cd / && as_postgres cat ${here.data_dir}/$file) || exit
        case $lines in *'overwritten by Patroni'*) continue ;; esac
        printf '%s\n' "$lines" | sed -nE 's/\s+/ /g; s/ #.*//; /^ ?\w+ replication /d; /^ ?[a-zA-Z]/p' | while IFS=' =' read -r name value; do
          case $file in pg_*) value="$name $value" name=$file ;; esac
          echo "$name $(printf %s "$value" | cksum)"
        done
      done
    out: { lines: split("\n"), gives: $here.member | .leads or .tags.clonefrom == true }

  lost:                                     # Patroni sets those for the replication itself
    diagnose: Compare them
    out:
      names: |
        [$steps.altered.nodes[] | select(.node == $inputs.node.name).lines[]] as $own
        | [$steps.altered.nodes[] | select(.gives) | ($own - .lines)[] | split(" ")[0] | select(test("^(primary_|synchronous_standby_names|recovery_target)") | not)]
        - ($inputs.node.may_differ | [splits("[, ]")]) | unique

  own_settings:
    diagnose: The copy would not replace a setting of ${node}
    expect: $steps.lost.names == []
    otherwise: |
      "The copy would replace settings or rules of its own: \($steps.lost.names | join(", ")). Move that into Patroni's configuration, or name it in the variable may_differ of the inventory"

  intact:                                   # Patroni prefers a replica with the tag clonefrom
    diagnose: They have the files of all tables
    at: [leader, "healthy - ${node}"]
    run: each_database "$lost_files"
    expect: . == "" or ($here.member | .leads or .tags.clonefrom == true | not)
    otherwise: '"\($here.name) may give the copy, but \(split("\n")[:5] | join("; ")). Repair it first"'
    timeout: 5m

  empty:                                    # after ANALYZE, the statistics agree with a file that has lost its contents
    diagnose: Read which of their tables end with an empty file
    when: $inputs.emptied | not
    at: [leader, "healthy - ${node}"]
    run: |
      found=$(each_database "select file || ' ' || current_database() || '.' || coalesce(owner.oid, own.oid)::regclass
        from pg_class own left join pg_class owner on owner.reltoastrelid = own.oid, pg_size_bytes(current_setting('segment_size')) segment,
          lateral (select file, size from generate_series(0, own.relpages * current_setting('block_size')::int8 / segment + 1) part,
            concat(pg_relation_filepath(own.oid), '.' || nullif(part, 0)) file, pg_stat_file(file, true) where coalesce(size, 0) < segment order by part limit 1) last
        where own.relkind in ('r', 'm', 't') and own.relpersistence = 'p' and pg_relation_filepath(own.oid) is not null and coalesce(size, 0) = 0") || exit
      [ $${#found} -lt 500000 ] || fail "it has too many empty tables for a comparison. To go on without one, add --set emptied=true"
      printf '%s\n' "$found"
    expect: (test("(^|\n)cannot open the database ") | not) or ($here.member | .leads or .tags.clonefrom == true | not)
    otherwise: '"belay could not read the tables of a database on \($here.name). To go on without a comparison, add --set emptied=true"'
    out: { files: 'if $here.member | .leads or .tags.clonefrom == true then split("\n") else [] end' }
    timeout: 5m

  files:
    diagnose: List them
    out: { empty: '[$steps.empty.nodes[]?.files[]] | unique | join("\n")' }

  last_copy:
    diagnose: ${node} has no data in these files either
    when: $inputs.emptied | not
    at: ${node}
    run: while read -r file table; do [ ! -s ${node.data_dir}/"$file" ] || echo "$table"; done
    stdin: "${steps.files.empty}\n"
    expect: . == ""
    otherwise: |
      "It has data for \(split("\n") | unique | .[:10] | join(", ")) that the copy would lack. If the other member has lost these rows, save them from \($here.name) first. "
      + "If they were deleted, add --set emptied=true"
    timeout: 5m

  edited:
    diagnose: Check whether its file has changed since Patroni started
    at: ${node}
    run: edited_file 0
    out: { file: . }

  reload:                                   # an operator may have reloaded only PostgreSQL
    act: Let Patroni read its file again
    when: $steps.edited.file != ""
    at: ${node}
    run: reload_patroni
    idempotent: true
    rollback: none
    because: Patroni keeps what it has read
    timeout: 3m

  copy:                                     # it may have writes that no other member has, even with the leader's number of the timeline
    act: Discard its data, and copy that of another member
    at: ${node}
    effect: { wipe: "${node}" }
    danger: discard the data on ${node}
    run: 'rest ${node.api}/reinitialize --data ''{"force": true}'''
    rollback: none
    because: Patroni deletes the old data first

  healthy:
    verify: It streams again
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    otherwise: '"It does not stream yet. \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: ${patience}
    every: 2s
    steady: 5
