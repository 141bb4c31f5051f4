runbook: etcd/check-settings
summary: Check that the settings of a spare would not harm the whole cluster.
inputs:
  node: { type: node, help: the spare node that joins }

steps:
  version:                                  # the cluster has the version of its oldest member, and takes one that is a step newer
    diagnose: Its version can join the cluster
    at: ${node}
    run: |
      program=$(etcd_program) || exit
      said=$("$program" --version) && printf '%s\n' "$said" | sed -n 's/^etcd Version: //p' | grep . || fail "$program does not tell its version"
    expect: |
      def series: [scan("[0-9]+") | tonumber][:2];
      series as $own | [$before.members[].version | values | series] | min | . == null or $own == . or $own == [.[0], .[1] + 1]
    otherwise: '"It has etcd \(.), which cannot join members with \([$before.members[].version | values] | unique | join(" and ")). Install their version there"'

  quota:                                    # one member that exceeds its quota blocks the writes on all of them
    diagnose: Its quota and its TLS match the other nodes
    at: ${node}
    each: { peer: healthy }
    run: |
      all=$(settings) || exit
      theirs=$(metrics ${peer.client_url} 2>&1) || fail "$theirs. It must reach" ${peer.name} at ${peer.client_url}": check the firewall, and client_url in the inventory"
      quota_in() { printf '%s\n' "$1" | awk '$1 == "etcd_server_quota_backend_bytes" { printf "%.0f", $2 }'; }
      own=$(quota_of "$all") && wanted=$(quota_in "$theirs") || exit
      # Before its promotion it runs, and knows better than its files.
      if systemctl is-active --quiet etcd; then
        own=$(metrics) && own=$(quota_in "$own") && [ -n "$own" ] || fail "it runs, but does not tell its quota"
      fi
      [ -n "$wanted" ] || fail ${peer.name} "does not tell its quota"
      [ "$own" -lt 0 ] || { [ "$wanted" -ge 0 ] && [ "$own" -ge "$wanted" ]; } ||
        fail "with a smaller quota than the members have, it could block all writes. Set ETCD_QUOTA_BACKEND_BYTES=$wanted in" ${here.env_file}
      is_open() {                           # URL. No answer is no refusal
        said=$(ETCDCTL_CERT=; metrics "$1" 2>&1)
        case $? in 0) ;; 16 | 22 | 35 | 52 | 55 | 56) false ;; *) fail "belay could not check whether $1 takes clients without a certificate: $said" ;; esac
      }
      [ -z "$ETCDCTL_CERT" ] || is_open ${peer.client_url} ||
        { [ -n "$(path_of trusted.ca.file "$(printf '%s\n' "$all" | sed -E 's/peer.trusted//Ig')")" ] &&
          { ! systemctl is-active --quiet etcd || ! is_open ${node.client_url}; }; } ||
        fail "it would accept clients without a certificate. Set ETCD_TRUSTED_CA_FILE and ETCD_CLIENT_CERT_AUTH in" ${here.env_file}

  read:                                     # without those of one node, and common defaults. The last value wins
    diagnose: Read its settings and those of the members
    at: ["${node}", healthy]
    run: |
      all=$(settings) || exit
      ! printf '%s\n' "$all" | grep -qiE '^[^#]*config.file[= ].?/' ||       # etcd then ignores all else. The file may be JSON
        all=$(printf '%s\n' "$all" | sed -E "s/(^|[{,]) *[\"']([a-z0-9-]+): */\\n\\2: /g" | sed -nE 's/[ ,{}]+$//; /^ *[a-z0-9-]+:/p' | grep .) ||
        fail "belay finds no settings in its config-file"
      printf '%s\n' "$all" | sed -E "s/#.*//; s/[\"']//g; / (--?[a-z]|ETCD_)/! { /^ *ETCD_[A-Z_]+=[^-]/ { s/^ +| +\$//g; s/ /_/g } }; s/([ =])(-[a-z]+-)/\\1-\\2/g; s/^ *([a-z0-9-]+): +/--\\1=/; s/(--[a-z0-9-]+) +([[:alnum:]/])/\\1=\\2/g; s/^ETCD_[A-Z_]+=--/--/; s/=(--|ETCD_)/ \\1/" |
        awk '{ for (i = 1; i <= NF; i++) if (sub(/^(--|ETCD_)/, "", $i) && $i ~ /^[a-zA-Z]/) {
            name = value = $i; sub(/=.*/, "", name); gsub(/-/, "_", name)
            values[toupper(name)] = sub(/^[^=]*=/, "", value) ? value : "true" } }
          END { for (name in values) if (values[name] != "" && name "=" values[name] !~ /(V2|_AUTH|_TLS)=false$|(RETENTION=0|HEARTBEAT_INTERVAL=100|ELECTION_TIMEOUT=1000)$/ &&
            (name ~ /METRICS_URLS$/ || name !~ /^(NAME$|INITIAL_CLUSTER|DISCOVERY|LOG|DEBUG|QUOTA|FORCE|UNSUPPORTED|CONFIG)|_(URLS|DIR)$|PASS|SECRET/))
              print "ETCD_" name (name ~ /_(FILE|URLS)$/ ? "" : "=" values[name]) }' | sort
    out: { lines: '[$inputs.node.may_differ | splits("[, ]")] as $free | split("\n") | map(select(split("=")[0] | IN($free[]) | not)) | join(" ")' }

  same:                                     # as the leader, it decides for all members, for example how much history they keep
    diagnose: It has the same settings as a member
    expect: |                               # a start script may give the same variable another value
      [$steps.read.nodes[]?] | map(select(.node == $inputs.node.name))[0] as $own | any(.node != $own.node and .lines == $own.lines and (.lines | test("[$`]") | not))
    otherwise: |
      [$steps.read.nodes[]?] | sort_by(.node != $inputs.node.name) | if length < 2 then "No healthy member tells its settings"
      elif .[0].lines | test("[$`]") then "belay cannot compare \(.[0].lines | split(" ") | map(select(test("[$`]")))[0]). Write its value there, or name it in the variable may_differ of the inventory" else
      ([.[:2], [.[1], .[0]] | .[0].node as $name | map(.lines | split(" ")) | .[0] - .[1] | select(. != []) | "Only \($name) has \(join(", ")). "] | add)
      + "Make them equal in \($inputs.node.env_file), or name them in the variable may_differ of the inventory" end

  networks:                                 # as with a second network card. add-node writes these settings anew
    diagnose: It keeps its other addresses for clients
    when: |
      [$before.members[] | select(.healthy)] | length > 0 and all([.listeners // [], (.client_url // "" | split(","))]
        | any(map(select(test("^https?://(?!127[.]|localhost:|\\[::1\\])")) | sub("^.*//|:[0-9]+$"; ""; "g")) | unique | length > 1))
    at: ${node}
    run: |
      all=$(settings) && own=$(ip -o address) || exit
      for url in $(urls_in listen.client.urls "$all" | tr ",'" '  ') $(urls_in advertise.client.urls "$all" | tr ",'" '  '); do
        host=$(echo "$url" | sed -E 's,^.*//|:[0-9]+$|[][],,g')
        case $host in 127.* | ::1 | ${node.address}) ;; *) case $own in *" $host/"*) echo "$url" ;; esac ;; esac
      done
    expect: split("\n") - ($inputs.node | [.listen_client_url, .client_url] + (.more_client_urls | split(","))) == []
    otherwise: '"It would no longer serve clients at \(split("\n") | unique | join(",")). Name that in the variable more_client_urls of the inventory, or delete it from its settings"'
    out:
      todo: |
        if $inputs.node.more_client_urls != "" then "" else "Each member serves clients at a second address. If they need one on \($inputs.node.name), add it to its settings, and restart it" end
