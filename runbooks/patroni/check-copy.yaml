runbook: patroni/check-copy
summary: Check that a node could copy the data. belay runs it before a node joins, and before a replica gives up its own.
inputs:
  node: { type: node, help: the node that gets the copy }
  effect: { type: string, default: join, help: what happens to it }

steps:
  size:
    diagnose: Read the size of the data and the version of PostgreSQL
    at: leader
    run: |
      sql -c "
        select json_build_object(
          'log', (select sum(size) from pg_ls_waldir()),
          'tablespaces', (select string_agg(pg_tablespace_size(oid) || ' ' || pg_tablespace_location(oid), ',') from pg_tablespace),
          'version', current_setting('server_version_num')::int / 10000,
          'slots', current_setting('max_replication_slots')::int - (select count(*) from pg_replication_slots),
          'senders', current_setting('max_wal_senders')::int - (select count(*) from pg_stat_replication))"
    parse: json
    out: { log: .log, version: .version, tablespaces: .tablespaces }
    # Copying takes two senders and a slot. A new replica needs one more of each.
    expect: (if $inputs.effect == "wipe" then 0 else 1 end) as $more | .senders >= 2 + $more and .slots >= 1 + $more
    otherwise: '"The leader has \(.senders) free WAL senders and \(.slots) free replication slots, too few for a copy. Raise max_wal_senders or max_replication_slots"'

  sources:                                  # Patroni takes any that runs, and the other checks ask only the healthy ones
    diagnose: Each replica that may give the copy is healthy
    expect: |
      $before.members | all(.tags.clonefrom != true or .healthy or .leads or .name == $inputs.node.name
        or (.state | IN("running", "streaming", "in archive recovery") | not))
    otherwise: |
      [$before.members[] | select(.tags.clonefrom == true and (.healthy | not) and .name != $inputs.node.name) | "\(.name) (\(.why))"]
      | "Patroni may copy from \(join(" or ")). Repair it, stop it, or remove its tag clonefrom"

  clones:                                   # Patroni prefers a replica with the tag clonefrom
    diagnose: Each replica that may give the copy has free senders and slots
    when: $before.members | any(.tags.clonefrom == true)
    at: healthy - ${node}
    empty: ok
    run: |
      sql -c "select current_setting('max_replication_slots')::int > (select count(*) from pg_replication_slots)
        and current_setting('max_wal_senders')::int > (select count(*) + 1 from pg_stat_replication)"
    expect: . == "t" or $here.member.tags.clonefrom != true
    otherwise: '"It has too few free WAL senders or replication slots for a copy. Raise max_wal_senders or max_replication_slots, or remove its tag clonefrom"'

  whole_pages:
    diagnose: PostgreSQL allows a copy from such a replica
    when: $before.members | any(.tags.clonefrom == true and (.leads | not) and .name != $inputs.node.name)
    at: healthy - ${node}
    empty: ok
    run: sql -c "select case when pg_is_in_recovery() then full_page_writes else current_setting('full_page_writes')::bool end from pg_control_checkpoint()"
    expect: . == "t" or ($here.member | .leads or .tags.clonefrom == true | not)
    otherwise: '"With full_page_writes off, a copy from a replica fails. Remove the tag clonefrom of each replica"'

  directory:
    diagnose: It could make its data directory
    when: $inputs.effect != "wipe"
    at: ${node}
    run: cd / && can_make 'data directory' ${node.data_dir}

  login:
    for: { source: members }
    empty: ok
    steps:
      member:
        use: patroni/check-login
        when: $inputs.effect == "wipe"
        with: { from: "${node}", to: "${source}", copies: true }
      spare:                                # check-start has tried the leader
        use: patroni/check-login
        when: $inputs.effect != "wipe" and ($before.members | any(.tags.clonefrom == true))
        with: { from: "${node}", to: "${source}", copies: true, restarts: true }

  readable:                                 # pg_basebackup fails at the first file that it cannot read
    diagnose: PostgreSQL can read all files on each member that may give the copy
    at: [leader, "healthy - ${node}"]
    run: cd / && as_postgres find -H ${here.data_dir} -ignore_readdir_race -name pg_wal -prune -o ! -type l ! -user postgres ! -readable -print -quit
    expect: . == "" or ($here.member | .leads or .tags.clonefrom == true | not)
    otherwise: '"The copy would fail, because PostgreSQL cannot read \(.). Move that away"'
    timeout: 5m

  links:                                    # pg_basebackup skips them
    diagnose: No setting names a link in the data directory
    at: healthy
    run: |
      files=$(sql -c "select replace(file, current_setting('data_directory') || '/', '') from (select sourcefile from pg_file_settings
        union select setting from pg_settings where name = 'hba_file' or name ~ '^ssl_.*_file$' and current_setting('ssl')::bool) named (file)
        where file not in ('', current_setting('config_file'))") && cd -P ${here.data_dir} || exit
      printf '%s\n' "$files" | while read -r file; do
        case $file in '' | /* | ../*) ;; *) [ "$(realpath -m -- "$file")" = "$(realpath -ms -- "$file")" ] || echo "$file" ;; esac
      done
    expect: . == "" or ($here.member | .leads or .tags.clonefrom == true or .name == $inputs.node.name | not)
    otherwise: '"A copy would lack the link \(split("\n") | sort | join(", ")), so PostgreSQL would not start. Write the real path into the setting, and reload"'

  method:
    diagnose: It has a program that makes the copy
    at: ${node}
    run: |
      all=$(configuration) && methods=$(configured 'postgresql[.]create_replica_methods?' "$all") && cd / || exit
      for method in $(echo "$${methods:-basebackup}" | tr , ' '); do
        [ "$method" != basebackup ] || exit 0
        command=$(printf '%s\n' "$all" | grep -F "postgresql.$method.command=" | cut -d = -f 2- | tr -d "\"'")
        set -f -- $${command:-$method}
        program=$(command -v "$1") && as_postgres test -x "$program" && has_scripts "$method" "$command" 2>/dev/null && exit
      done
      fail "it cannot run any of its create_replica_methods ($methods). Install the program, or add basebackup to that list and reload Patroni"

  loaded:
    diagnose: Patroni on ${node} has read its file
    when: $inputs.effect == "wipe"
    at: ${node}
    run: check_loaded

  log:
    diagnose: It could make the directory for its log
    at: ${node}
    run: |
      next=$(log_dir) && cd / && echo "$next" || exit
      [ -n "$next" ] && [ ! "$next" -ef ${node.data_dir}/pg_wal ] || exit 0    # Patroni deletes the old log
      [ ! -e "$next" ] || files=$(ls -A -- "$next") || exit
      [ -z "$${files:-}" ] || fail "the copy would fail, because its waldir $next is not empty. Move those files away"
      can_make waldir "$next"
    out: { directory: . }

  spaces:                                   # remove-node sets only the data directory aside, and Patroni deletes only those that it links to
    diagnose: It could make empty directories for the tablespaces
    at: ${node}
    run: |
      cd / && echo ${steps.size.tablespaces} | tr , '\n' | while read -r _ place; do
        case $place in /*) can_make tablespace "$place" || exit ;; *) continue ;; esac
        for link in ${node.data_dir}/pg_tblspc/*; do
          [ "$link" -ef "$place" ] || continue
          [ ! -L "$place" ] || fail "the tablespace $place is a link. Patroni would delete its target, and the copy would fail. Mount the disk there, or use belay replace-node"
          continue 2
        done
        files=$([ ! -e "$place" ] || ls -A -- "$place") || exit
        [ -z "$files" ] || fail "the copy would fail, because there is data in the tablespace $place. Move it away first"
      done

  altered:                                  # the copy includes postgresql.auto.conf and postgresql.base.conf
    diagnose: Read the files and libraries that the settings name on each member that may give the copy
    at: [leader, "healthy - ${node}"]
    run: |
      sql -c "select name || ' ' || case when name ~ '^local' and part !~ '/' then 'plugins/' else '' end || trim(part, ' \"')
        from pg_file_settings own, unnest(string_to_array(setting, ',')) part
        where (sourcefile like '%/postgresql.auto.conf' or strpos(sourcefile, current_setting('data_directory') || '/') = 1) and sourcefile <> current_setting('config_file')
          and not exists (select from pg_file_settings later where later.name = own.name and later.seqno > own.seqno)
          and (name like '%preload_libraries' or part ~ '^\W*/' and strpos(part, current_setting('data_directory') || '/') = 0
            and (name ~ '^(hba_file|ident_file|unix_socket_directories)$' or name ~ '^ssl_.*_file$' and current_setting('ssl')::bool
              or name = 'log_directory' and current_setting('logging_collector')::bool))
        union select line[1] || ' ' || line[2] from regexp_matches(pg_read_file('postgresql.base.conf', 0, 1000000, true), '^\s*(include|include_dir)[\s=]+''(/[^'']*)', 'gn') line
          where strpos(line[2], current_setting('data_directory') || '/') = 0"
    out: { lines: 'if $here.member | .leads or .tags.clonefrom == true then split("\n") else [] end' }

  others:                                   # such as the files of the logging collector
    diagnose: Measure the other files that the copy includes
    at: [leader, "healthy - ${node}"]
    run: |
      cd ${here.data_dir} || exit
      sizes=$(find . -ignore_readdir_race \( -path ./base -o -path ./global -o -path ./pg_wal -o -path ./pg_tblspc -o -path ./pg_replslot \) -prune -o -type f -printf '%s\n') || exit
      printf '%s\n' "$sizes" | awk '{ sum += $1 } END { printf "%.0f", sum }'
    out: { bytes: 'if $here.member | .leads or .tags.clonefrom == true then tonumber else 0 end' }
    timeout: 5m

  named:
    diagnose: List them
    out:
      lines: '[$steps.altered.nodes[]?.lines[]] | unique | join("\n")'
      bytes: '[0, $steps.others.nodes[]?.bytes] | max'

  libraries:
    diagnose: Read where ${node} has its libraries
    when: $steps.named.lines != ""
    at: ${node}
    run: ${node.bin_dir}/pg_config --pkglibdir
    out: { directory: . }

  has_them:
    diagnose: ${node} has them too
    when: $steps.named.lines != ""
    at: ${node}
    run: |
      libraries=${steps.libraries.directory} && cd / || exit
      while read -r setting file; do
        case $file in /*) ;; *) file=$libraries/$${file#\$libdir/} ;; esac
        can_read "$file" || can_read "$file.so" ||
          fail "the copy would bring $setting from its source, and PostgreSQL would not work without $file. Provide that, or move the setting into Patroni's configuration"
      done
    stdin: "${steps.named.lines}\n"

  room:
    diagnose: Each of its disks has room for its part of the data
    at: ${node}
    run: |
      { echo ${steps.size.tablespaces} | tr , '\n' && echo ${steps.named.bytes}
        # Patroni deletes the old data first. The leader may keep much log for a broken replica, which a copy does not need.
        if [ ${effect} != wipe ]; then echo ${steps.size.log} ${steps.log.directory}
        else du -sB1 -- ${node.data_dir}/ ${node.data_dir}/pg_tblspc/*/ 2>/dev/null | while read -r used place; do printf '%s %s\n' "-$used" "$place"; done; fi
      } | while read -r bytes place; do
        [ -n "$place" ] || place=${node.data_dir}
        for _ in $(seq 20); do [ -d "$place" ] || place=$(dirname -- "$place"); done
        disk=$(df -B1 --output=avail,target -- "$place") || exit
        echo "$bytes" $(printf '%s\n' "$disk" | tail -n 1)
      done
    parse: { lines: '^(?<bytes>-?[0-9]+) (?<free>[0-9]+) (?<disk>.+)$' }
    expect: . != [] and (group_by(.disk) | all((.[0].free | tonumber) > (map(.bytes | tonumber) | add) * 1.2))
    otherwise: |
      [group_by(.disk)[] | "\(.[0].disk) has \(.[0].free) free bytes, and needs \((map(.bytes | tonumber) | add) * 1.2 | floor)"] | join("; ")
