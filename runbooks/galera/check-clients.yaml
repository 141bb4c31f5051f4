runbook: galera/check-clients
summary: Check that clients could use a node after its next start.
inputs:
  node: { type: node, help: the node that starts }
  effect: { type: string, default: start, help: "what happens to it; before a join, no check has compared its files with its server" }

steps:
  unit:                                     # the guard `starts_alone` judges the first two
    use: common/check-options
    with:
      node: ${node}
      unit: ${node.service}
      programs: mariadbd,mysqld
      harmless: --defaults-file --wsrep-new-cluster --wsrep-start-position --basedir --user --pid-file --log-error --open-files-limit

  address:
    diagnose: Clients will reach it
    when: $before.members | all(.name != $inputs.node.name or (.trouble // "" | contains("bind-address") | not))
    at: ${node}
    run: |                                  # Debian resolves a machine's own name to 127.0.1.1
      hosts=$(setting 'bind[_-]address') || exit
      echo "$hosts" | tr , '\n' | while read -r host; do case $host in *[a-z]*) resolve "$host" | grep . || echo "$host" ;; *) echo "$host" ;; esac; done | paste -sd , -
    expect: '[., $inputs.node.address | test("^((127[.][0-9.]+|::1|localhost),?)+$")] != [true, false]'
    otherwise: '"With bind-address=\(.), clients could not connect to it"'

  local_address:                            # MariaDB also starts with an address that the machine does not have
    diagnose: It will listen on an address of its own machine
    at: ${node}
    run: |
      hosts=$(setting 'bind[_-]address') || exit
      for host in $(echo "$hosts" | tr ',*' '  '); do
        for place in "$host" $(resolve "$host"); do
          case $place in 0.0.0.0 | :: | ::1 | 127.* | ${node.address}) continue 2 ;; esac
          ! ip -o address | grep -qF " $place/" || continue 2
        done
        fail "its bind-address $host is not an address of this machine, so clients could not connect to it"
      done

  port:
    diagnose: It will listen on its port
    when: $before.members | all(.name != $inputs.node.name or (.trouble // "" | test("skip_networking|port") | not))
    at: ${node}
    run: |
      options=$(my_print_defaults --mysqld) && port=$(setting port) || exit
      [ "$${port:-3306}" = ${node.port} ] || fail "it would listen on port $${port:-3306}, but port in the inventory is" ${node.port}
      ! printf '%s\n' "$options" | grep -E '^--(loose.)?skip.networking' | tail -n 1 | grep -qiE '(networking|=1|=on|=true)$' ||
        fail "with skip-networking, clients could not connect to it"

  own_address:
    diagnose: It does not announce the address of another member
    at: ${node}
    run: setting 'wsrep[_-]node[_-]address' && setting 'wsrep[_-]node[_-]incoming[_-]address'
    expect: '[split("\n")[] | split(":")[0]] as $hosts | $before.members | all(.name == $inputs.node.name or (.id | IN($hosts[]) | not))'
    otherwise: '"Its wsrep_node_address or wsrep_node_incoming_address (\(split("\n") | join(", "))) belongs to another member. Correct it"'

  quorum:
    diagnose: It would refuse writes without a quorum
    at: ${node}
    run: setting 'wsrep[_-]provider[_-]options' && setting 'wsrep[_-]cluster[_-]address'
    expect: ascii_downcase | test("pc[.]ignore_(sb|quorum) *= *(true|yes|on|1)") | not
    otherwise: '"With pc.ignore_sb or pc.ignore_quorum, two parts of the cluster can take writes. Switch these options off"'
    out: { weight: '[scan("pc[.]weight *= *([0-9]+)")[0]] | last // "1"' }

  weight:
    diagnose: A new node has the weight that the plan counts
    when: $before.agreed and ($inputs.node.name | IN($before.members[].name, $before.missing[]) | not)
    expect: $steps.quorum.weight == "1" or ($inputs.node.may_differ | contains("pc.weight"))
    otherwise: '"It has pc.weight=\($steps.quorum.weight), and the plan counts 1. If you accept that, name pc.weight in the variable may_differ of the inventory"'

  # belay: allow lost-answer because the next steps need an answer from it and from one other member
  settings:                                 # without places, tuning, and what another check compares. A value may be a password
    diagnose: Read the settings of the servers
    when: $before.agreed
    at: ["${node}", "healthy - ${node}"]
    max_failures: 100%                      # a member that has failed since must not keep this one from starting
    run: |
      options=$(my_print_defaults --mysqld) || exit
      keys=$(setting '.*file.key.management.filename') && zone=$(date -d 2030-01-01 +%z && date -d 2030-07-01 +%z) || exit
      [ -z "$keys" ] || keys=--encryption-keys=$(sha256sum < "$keys") || exit
      certificate=$(tls_certificate) && revoked=$(setting 'ssl[_-]crl[a-z]*') && provider=$(setting 'wsrep[_-]provider[_-]options') || exit
      file=$(setting 'ssl[_-]ca') && text=$([ -z "$file" ] || { cd ${here.data_dir} 2>/dev/null; cat -- "$file"; }) && trusted=$(authorities_in "$text") || exit
      printf '%s\n' "$trusted" | sed -n 's/^\([0-9a-f]*\) .*/ssl_ca_\1=1/p'
      provider=$(printf '%s\n' "$provider" | tr -d ' ' | tr ';' '\n' | sed -nE '/^(pc[.]weight|evs[.].*(window|mask))=/d; s/=yes$/=1/I; s/=no$/=0/I; s/^(pc|evs|cert|repl)[.]/--&/p')
      printf '%s\n' --lower-case-table-names=0 "--default-time-zone=$(echo $zone)" "$keys" "$${certificate:+--tls}" "$${revoked:+--revocation-list}" "$provider" "$options" | tr 'A-Z-' 'a-z_' |
        awk -F = 'sub(/^__(loose_)?/, "") { value = NF == 1 || $2 ~ /^(on|true)$/ ? 1 : $2 ~ /^(off|false)$/ ? 0 : substr($0, length($1) + 2)
          if ($1 ~ /^plugin_load/) { sub(/[.]so$/, "", value); gsub(/[^a-z0-9]/, "_", value); all["plugin_" value] = 1 } else if (value != "system") all[$1] = value }
          END { for (name in all) print name "=" all[name] }' |
        grep -vE '^((wsrep_(node|cluster|sst|provider)|ssl|log_(error|warn|slow|slave|quer|output|base|bin_index)|slow|long|report|relay|expire|skip_networking)[^=]*|log_bin|server_id|gtid_domain_id|port|[^=]*(dir|_file|filename|socket|address|_port|cache|cache_size|buffer_size|pool_size|file_size|threads|capacity|read_only|scheduler|offset))=' |
        while IFS== read -r name value; do echo "$name=$(printf %s "$value" | sha256sum | cut -c 1-6)"; done
    parse: keys
    out: { values: . }

  known:
    diagnose: Another member has answered
    when: $before.agreed and ($before.members | any(.healthy and .arbitrator != true and .name != $inputs.node.name))
    expect: any($steps.settings.nodes[]?; .node != $inputs.node.name)
    otherwise: '"belay could not read the settings of any other member"'

  compare:                                  # a restart is how a member gets new settings. It must only keep those that its data needs
    diagnose: Compare them
    when: $before.agreed
    out:
      names: |
        ($steps.settings.nodes[] | select(.node == $inputs.node.name).values) as $own | [$steps.settings.nodes[] | select(.node != $inputs.node.name).values] as $others
        | if $inputs.effect != "join" and ($inputs.node.name | IN($before.members[].name, $before.missing[])) then ["lower_case_table_names"] + ["encryption_keys" | select($others | any(.encryption_keys))] + (["plugin_file_key_management"] - ($own | keys))
          else [$own, $others[] | keys[]] | unique end
        | map(select(. as $name | if . == "tls" then $own.tls == null
            elif startswith("ssl_ca_") then $own[$name] == null and ($others | all(has($name)))
            else $others != [] and ($others | all(.[$name] != $own[$name])) end) | sub("^ssl_ca_.*"; "ssl_ca"))
        | unique - ($inputs.node.may_differ | [splits("[, ]")])

  same:
    diagnose: It has the settings of the members
    when: $before.agreed
    expect: $steps.compare.names == []
    otherwise: |
      if $steps.compare.names == null then "belay could not read the settings of \($inputs.node.name)" else
      "\($inputs.node.name) has other settings than the members: \($steps.compare.names | join(", ")). Make them equal, or name them in the variable may_differ of the inventory" end
