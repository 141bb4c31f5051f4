system: flaredb
summary: FlareDB stores at a placement driver (PD), with flaredb-client, curl and nc on every node and systemd to start them.
standard_guards: [rest_untroubled]

node:                         # defaults for every node; the inventory can override them
  store_id: 0                 # set this in the inventory, to an ID that no store has ever used
  replicas: 3                 # how many copies of each region PD keeps
  scheme: http                # https where PD and the stores have certificates: all of them or none
  store_port: 2479            # 2379 in the documents, which is PD's and Chainfire's too: on one machine they collide
  metrics_port: 2480
  pd_address: pd              # PD's machine; it is also the inventory's group `pd`, for its log and firewall
  pd_port: 2379
  pd_endpoint: ${scheme}://${pd_address}:${pd_port}
  every_store: ${pd_endpoint}/pd/api/v1/stores          # includes removed stores, if PD keeps them
  forget: ""                  # the URL that deletes removed stores from PD and frees their IDs
  pending_peers: ${pd_endpoint}/pd/api/v1/stats/region
  schedulers: ${pd_endpoint}/pd/api/v1/config/schedule
  scheduler: balance-region-scheduler
  store_url: ${scheme}://${address}:${store_port}
  metrics_url: ${scheme}://${address}:${metrics_port}/metrics
  no_key: key.not.found       # what flaredb-client says of an absent key, with a dot for each blank. Any other error is a failed read
  user: flaredb               # the user that FlareDB runs as
  settings: /etc/centra-cloud/flaredb.toml
  data_dir: /var/lib/flaredb
  certs: /etc/centra-cloud/certs
  ca_file: ${certs}/ca.crt    # curl ignores certificates if the scheme is http
  cert_file: ${certs}/flaredb-node-${store_id}.crt
  key_file: ${certs}/flaredb-node-${store_id}.key

include: [common/machine.sh, common/user.sh, common/network.sh]
before_run: |
  data_dirs() { printf '%s\n' ${here.data_dir}; }
  other_certificates() { ls -- ${here.certs}/chainfire-node-*.crt 2>/dev/null; }
  unit_and_file() { echo flaredb ${here.settings} ${here.store_port}; }
  setting() {                 # KEY, in any table of the TOML text on the standard input
    grep -o '^[^#]*' | tr "'\t" '" ' | grep -oE "(^|[ .{,\"])$1\"? *= *(\"[^\"]*|[0-9]+)" | cut -d = -f 2- | tr -d ' "' | head -n 1
  }
  check_tls_paths() {         # of the store, or with `pd` of PD
    if [ "$1" = pd ]; then
      command=$(systemctl show -P ExecStart placement-driver) || exit
      files=$(printf '%s\n' "$command" | grep -oE '/[^ =]+[.]toml') ||
        { echo "the unit placement-driver names no TOML file, so belay cannot tell which certificates PD reads" >&2; exit 1; }
      text=$(cat -- $files) || exit
      set -- ca_file ${here.ca_file} cert_file ${here.certs}/placement-driver.crt key_file ${here.certs}/placement-driver.key
    else
      text=$(cat -- ${here.settings}) || exit
      set -- ca_file ${here.ca_file} cert_file ${here.cert_file} key_file ${here.key_file}
    fi
    for _ in ca cert key; do
      used=$(printf '%s\n' "$text" | setting "$1")
      [ "$used" = "$2" ] || { echo "it reads $${used:-no $1}, and belay would replace $2. Correct $1 there, or the inventory" >&2; exit 1; }
      shift 2
    done
  }
  check_user() {
    user=$(systemctl show --property=User --value flaredb) || exit
    [ "$${user:-root}" = ${here.user} ] || { echo "the unit flaredb runs as $${user:-root}: set user: in the inventory" >&2; exit 1; }
  }
  served_at() {               # HOST:PORT. Prints the certificate that it shows
    timeout 10 openssl s_client -connect "$1" -cert ${here.cert_file} -key ${here.key_file} </dev/null 2>/dev/null | openssl x509 2>/dev/null ||
      { echo "it shows no certificate at $1" >&2; return 1; }
  }
  check_pd_certificate() {    # on PD's machine: it shows the one in its file
    shown=$(served_at ${here.pd_address}:${here.pd_port}) || exit
    [ "$shown" = "$(openssl x509 -in ${here.certs}/placement-driver.crt)" ] || { echo "it shows another one" >&2; exit 1; }
  }
  check_pd_settings() {
    systemctl is-active --quiet placement-driver || fail "the unit placement-driver is not active, so belay could not restart the PD that answers. Let systemd run it"
    since=$(TZ=UTC systemctl show -P ActiveEnterTimestamp placement-driver) && command=$(systemctl show -P ExecStart placement-driver) || exit
    for file in $(printf '%s\n' "$command" | grep -oE '/[^ =]+[.]toml'); do
      [ "$(stat -Lc %Z -- "$file")" -le "$(date -d "$since" +%s)" ] ||
        { echo "$file has changed since PD started, so PD may not start again. Check the change, and restart PD first" >&2; exit 1; }
    done
  }
  request() {                 # to PD, or for the metrics of a store
    curl --silent --show-error --max-time 5 --cacert ${here.ca_file} --cert ${here.cert_file} --key ${here.key_file} "$@"
  }
  read_key() {                # SECONDS. Sets `said`
    said=$(timeout "$1" flaredb-client --endpoint ${here.store_url} get test-key 2>&1) && return
    [ $? != 124 ] || return 124
    printf '%s\n' "$said" | grep -qi -e ${here.no_key}
  }
  time_get() {                # in ms
    begun=$(date +%s%3N)
    read_key 35 || [ $? = 124 ] || { printf '%s\n' "$said" >&2; return 1; }
    echo $(($(date +%s%3N) - begun))
  }

wipe:
  allow: [/var/lib/flaredb]

quorum: external              # PD decides the membership; stores do not vote

data_programs: [flaredb-client, request]
observe:
  timeout: 12s
  ask:                        # run on every store's node, in parallel: this finds nodes that cannot reach PD
    stores:
      run: request --fail ${here.pd_endpoint}/pd/api/v1/stores
      parse: json
    process:                  # PD lists a store as Up for 20 s after its last heartbeat
      run: |
        echo address = ${here.address}:${here.store_port}
        echo id = ${here.store_id}
        sed -nE 's/^\s*store_id\s*=\s*([0-9]+).*/store_id = \1/p' ${here.settings} 2>/dev/null
        echo now = $(date +%s)
        sockets=$(ss -Hltn "sport = :${here.store_port}") || exit
        if [ -n "$sockets" ]; then echo serves = true; else echo serves = false; fi
        metrics=$(request ${here.metrics_url} 2>/dev/null)
        [ $? != 28 ] || echo hangs = true       # the kernel accepts connections for a process that hangs
        case $${sockets:+open},$metrics in ,* | *flaredb_store_state*) ;; *)
          began=$(TZ=UTC systemctl show -P InactiveExitTimestamp flaredb) || exit
          [ "$(date -d "$${began:-@0}" +%s)" -lt "$(date -d '-25 seconds' +%s)" ] ||
            read_key 4 || fail "it has just started, shows no metrics and answers no read. For 25 s, PD may describe its old process" ;;
        esac
        peers=$(request --max-time 2 ${here.pd_endpoint}/pd/api/v1/stores 2>/dev/null | grep -oE '"address": *"[^"]+' | cut -d '"' -f 4)
        for host in $(echo "$peers" | grep ":"${here.store_port}'$' | cut -d : -f 1 | grep '^[[:alpha:]]' | grep -vxF -- ${here.address}); do
          ! getent ahosts "$host" | grep -qwF -- ${here.address} || fail "PD lists it as $host. Write this name as its address into the inventory"
        done
        echo silent = $(for peer in $peers; do
          { (connects "$${peer%:*}" "$${peer##*:}" 2) || echo "$peer"; } &
        done; wait)
      parse: keys
    metrics:                  # a missing metric counts as unknown, never as 0
      run: request --fail ${here.metrics_url}
      parse: prometheus
      optional: true
    unfinished:               # the total for all stores; used for a store that has no metrics. Some versions of PD lack it
      run: |
        answer=$(request --write-out '\n%{http_code}' ${here.pending_peers}) || exit
        case $answer in *200) echo "$${answer%200}" ;; *404) echo '{}' ;; *) echo "PD does not count the regions:" $answer >&2; exit 1 ;; esac
      parse: json
    trouble:                  # its port and its metrics answer while its reads hang or fail
      run: |
        problem=$(data_dirs | disk_trouble flaredb) || exit
        [ -n "$problem" ] || [ -z "$(ss -Hltn "sport = :${here.store_port}")" ] || read_key 6 ||
          case $?,$said in
            124,*) problem="it has not answered a read for 6 s" ;;
            *) ! timeout 4 flaredb-client --endpoint ${here.pd_endpoint} cluster-status >/dev/null 2>&1 ||    # else the client itself does not work
              case $said in
                *[Cc]ertificate* | *CERTIFICATE*) problem="a read fails on a certificate. See belay diagnose flaredb/tls" ;;
                *) problem="a read fails: $(printf '%s\n' "$said" | tail -n 1 | cut -c -200)" ;;
              esac ;;
          esac
        echo "$${problem:-ok}"
  view: |
    if .stores != null and .unfinished == null then error("PD does not count the regions, so it may hide a store that still has some") else . end
    | .process as $process
    | ($process.serves == "true" and ([.metrics[]? | select(.name == "flaredb_store_state").value] | max) != 0) as $serves
    | (([.metrics[]? | select(.name == "flaredb_pending_peers_total") | .value] | add) // .unfinished.pending_peers?) as $pending
    | [ .stores
        | if type == "object" and (.stores | type) == "array" then .stores[] else error("PD gave no list of stores") end
        | if (.id | type) == "number" and (.state | type) == "string" then .
          else error("PD lists a store without id or state") end
        | select(.state != "Tombstone")
        | {id: (.id | tostring), name: (.address // "store \(.id)"), learner: false, address, state, capacity, available,
           regions: .region_count, pending: null} ] as $listed
    # Some versions of PD drop a store from the list before it is empty.
    | ($listed + [.unfinished.store_peer_count? | objects | to_entries[] | select(.value > 0 and (.key | test("^[0-9]+$") and (IN($listed[].id) | not)))
        | {id: .key, name: "store \(.key)", learner: false, state: "Offline", regions: .value, pending: null}]) as $stores
    | [$stores[] | select(if .address then .address == $process.address else .id == $process.id end)][0] as $self
    | {
        cluster: "flaredb",
        self: ($self.id // "none at \($process.address)"),
        healthy: ($self.state == "Up" and $serves | if . and $process.hangs != null then null else . end),
        own: {unseen: [$stores[] | select(.address | IN($process.silent // "" | split(" ")[])).id],
              trouble: (.trouble | if . == "ok" then null else . end), pending: $pending, listens: $serves, other_id: (if $self.address == null and $process.store_id != $process.id then $process.store_id else null end)},
        members: $stores
      }
  identify: |                 # by store_id in the inventory, if PD lists no addresses
    if $member.address then $member.address == "\($node.address):\($node.store_port)"
    else $member.id == "\($node.store_id)" end
  compare: '{state, leaves_and_runs: (.state == "Offline" and .listens == true)}'    # such a store is never healthy
  lists_dead: true          # PD keeps a store that is down
  service: flaredb
  port: ${store_port}

guard_runbooks:
  next_start: { on: start, use: flaredb/check-start }
  readable: { on: start, use: common/check-toml }
  keys: { on: start, use: common/check-keys, except: [flaredb/cert-permissions, flaredb/reissue-certs] }
  writable: { on: start, use: common/check-writable }
  unit: { on: [stop, remove], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  connected: { on: stop, use: flaredb/check-paths }

# A store without regions has no data to lose. A store that exists only in the plan has no regions.
guards:
  same_store:
    on: [stop, remove, wipe]
    require: $cluster.members | all(.other_id == null)
    because: PD lists no addresses, and a store has another store_id than the inventory says. Correct it there
    evidence: '[$cluster.members[] | select(.other_id != null) | "\(.name) is store \(.other_id)"] | join(", ")'
    overridable: false
  known_stores:               # the other guards let a node pass that is no store
    on: [stop, remove, wipe]
    require: $target.member != null or ($cluster.members | all(.name != .address or .state != "Up"))
    because: PD lists a store at an address that no node has, and that may be ${target}. Write this address into the inventory
    evidence: '[$cluster.members[] | select(.name == .address).address] | join(", ")'
  same_replicas:
    on: [stop, remove, wipe]
    require: $cluster.members | all(.replicas == null or "\(.replicas)" == "\($target.replicas)")
    because: PD keeps another number of replicas than `replicas` in the inventory says. Correct it there
    evidence: '"PD keeps \([$cluster.members[].replicas] | max)"'
    overridable: false
  enough_stores:              # only some versions of PD check this, and a store listed as Up may be unreachable
    on: remove
    require: |
      def holds_nothing: .regions == 0 or (has("regions") | not);
      $target.member == null or ($target.member | holds_nothing)
      or ([$after.members[] | select(.healthy and .state != "Offline")] | length) >= $target.replicas
    because: fewer stores would be up than each region has replicas, so PD could not move the regions off ${target}
    evidence:
      - '"\([$after.members[] | select(.healthy and .state != "Offline")] | length) up without it, \($target.replicas) replicas"'
      - '[$cluster.members[] | "\(.name) \(.health)"] | join(", ")'
    overridable: false
  others_up:
    on: [stop, wipe]
    require: |
      $target.member == null or $effect != "wipe" and $target.member.health == "unhealthy" and $target.member.listens != true
      or ($cluster.members | all(.name == $target.member.name or .healthy or .regions == 0))
    because: another store is not up, and a region with replicas on both would lose its majority
    evidence: '[$cluster.members[] | "\(.name) \(.health)"]'
  three_copies:
    on: stop
    require: |
      $target.member.healthy != true or ($target.member | .regions == 0 or .joining)
      or $target.replicas >= 3 and ([$cluster.members[] | select(.regions != 0)] | length) >= 3
    because: with fewer than three replicas or stores, the regions of ${target} have no majority without it
  last_copy:                  # PD's list does not say which stores share a region
    on: [remove, wipe]
    require: |
      [$cluster.members[] | select((.healthy or .joining or .regions == 0) | not).name] | length < $target.replicas or all(. != $target.name)
    because: a region may have all its replicas on stores that are down. PD cannot move it until you start one of them
    overridable: false
    evidence: '"\($target.replicas) replicas; down: \([$cluster.members[] | select(.healthy | not).name] | join(", "))"'
  settled:
    on: [stop, remove, wipe]
    require: |
      def holds_nothing: .regions == 0 or (has("regions") | not);
      $target.member == null or ($target.member | holds_nothing or $effect == "stop" and .health == "unhealthy" and .listens != true)
      or ($cluster.members | all(.name == $target.member.name or .pending == 0 or (has("pending") | not)))
    because: other stores have incomplete replicas, or do not report how many
    evidence: '[$cluster.members[] | "\(.name): \(.pending // "unknown") pending"]'
  room:                       # a store takes only the regions that it lacks, so `replicas` stores must have room for their share
    on: remove
    require: |
      def holds_nothing: .regions == 0 or (has("regions") | not);
      $target.member == null or ($target.member | holds_nothing)
      or ([$after.members[] | select(has("capacity") and .healthy and .state != "Offline")] as $rest
          | ($target.member | .capacity - .available) as $used
          | ($rest | length) > 0 and ($rest | all(.available != null and .capacity != null))
            and ($rest | map(.available - .capacity / 10) | sort | reverse | to_entries
                 | any(.key + 1 >= ([$target.replicas, ($rest | length)] | min) and .value * (.key + 1) >= $used))
            # A store that has most regions already can take only few more.
            and ($target.member.regions as $own | ($rest | length) < ($after.members | length) or $own == null or ($rest | any(.regions == null))
                 or (($rest | map(.regions) | add + $own) / $target.replicas) as $all
                    | ($rest | map([([.available - .capacity / 10, ($all - .regions) * $used / $own] | min), 0] | max) | add) >= $used * 0.99))
    because: the data of ${target} would leave less than 10 % free on the other stores
    evidence: '[$cluster.members[] | "\(.name): \(.available) of \(.capacity) bytes free"]'
  one_leaves:
    on: [remove, stop]
    require: $target.member == null or ($cluster.members | all(.name == $target.member.name or .state != "Offline"))
    because: another store is being emptied, and only one store may leave at a time. `belay run flaredb/start-node` starts one that is down
    evidence: '[$cluster.members[] | select(.state == "Offline") | .name]'

dialects:
  documented: {}              # flat JSON and numbers, as the operators' documents show
  actual:                     # as TiKV's PD answers: nested, sizes with units, and stores that left are remembered
    node:
      every_store: ${pd_endpoint}/pd/api/v1/stores?state=0&state=1&state=2
      forget: ${pd_endpoint}/pd/api/v1/stores/remove-tombstone
      pending_peers: ${pd_endpoint}/pd/api/v1/regions/check/pending-peer
      schedulers: ${pd_endpoint}/pd/api/v1/schedulers
    observe:
      ask:
        cluster:              # the ID has 64 bits: read as text to keep every digit
          run: request --fail ${here.pd_endpoint}/pd/api/v1/cluster
      view: |
        def bytes:
          if type == "number" then .
          else (capture("^(?<n>[0-9.]+) ?(?<unit>[KMGTP]?)i?B$")
                | (.n | tonumber) * ({"": 1, K: 1024, M: 1048576, G: 1073741824, T: 1099511627776, P: 1125899906842624}[.unit]))
          end;
        def seconds:          # since 1970, of 2026-11-21T20:15:00.123+08:00
          capture("^(?<time>[0-9T:-]{19})[.0-9]*(?<sign>[-+]?)(?<h>[0-9]*):?(?<m>[0-9]*)Z?$")
          | (.time + "Z" | fromdateiso8601)
            - (if .sign == "-" then -60 else 60 end) * ([.h, .m | tonumber? // 0] | .[0] * 60 + .[1]);
        .process as $process | .cluster as $cluster
        | ($process.serves == "true" and ([.metrics[]? | select(.name == "flaredb_store_state").value] | max) != 0) as $serves
        | (([.metrics[]? | select(.name == "flaredb_pending_peers_total") | .value] | add) // .unfinished.count?) as $pending
        | [ .stores
            | if type == "object" and (.stores | type) == "array" then .stores[] else error("PD gave no list of stores") end
            | if (.store.id | type) == "number" and (.store.state_name | type) == "string" and (.store.address | type) == "string"
              then . else error("PD lists a store without id, state or address") end
            | select(.store.state_name != "Tombstone")
            | {id: (.store.id | tostring), name: .store.address, learner: false, address: .store.address,
               state: .store.state_name, capacity: (.status.capacity | bytes), available: (.status.available | bytes),
               regions: .status.region_count, heard: .status.last_heartbeat_ts, pending: null} ] as $stores
        # Heartbeats come every 10 s: if all are old, the answer is stale. It comes from a proxy, or PD hangs.
        | ([$stores[] | .heard // "" | seconds] | max) as $newest
        | ($process.now | tonumber) as $now
        | if $newest == null or $now - $newest > 300 then error("PD shows no heartbeat in the last 5 minutes: its answer is stale")
          else . end
        | [$stores[] | select(.address == $process.address)][0] as $self
        | {
            cluster: [$cluster // "" | scan("\"id\": ?([0-9]+)")[0]][0],
            self: ($self.id // "none at \($process.address)"),
            healthy: ($self.state == "Up" and $serves | if . and $process.hangs != null then null else . end),
            own: {unseen: [$stores[] | select(.address | IN($process.silent // "" | split(" ")[])).id],
                  trouble: (.trouble | if . == "ok" then null else . end), pending: $pending, listens: $serves, replicas: [$cluster // "" | scan("\"max_peer_count\": ?([0-9]+)")[0]][0]},
            members: $stores
          }
