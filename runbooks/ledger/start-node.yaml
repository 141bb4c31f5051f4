runbook: ledger/start-node
summary: A part of add-node. Start Ledger on a machine, ready to join.
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  without: { type: string, default: "", pattern: '[A-Za-z0-9_.-]*', help: "a member that is being replaced and may be down" }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a local .tar.gz or .deb with the programs, if the node does not have them" }

steps:
  plain:
    diagnose: The node runs Ledger under systemd
    expect: $inputs.node.container == ""
    otherwise: '"belay cannot create the container \($inputs.node.container). Take `container` out of the inventory to run Ledger under systemd there"'

  reach:
    diagnose: The new node reaches every member
    needs: []
    at: ${node}
    each: { peer: members }
    run: '[ ${peer.name} = "${without}" ] || nc -z -w 3 ${peer.address} ${peer.rpc_port} || fail "it cannot connect to port" ${peer.rpc_port} of ${peer.name}". Check the firewall"'

  socket:
    diagnose: Read where the leader listens
    at: leader
    run: ss -Hltn "sport = :${leader.rpc_port}"
    out: { everywhere: 'test(" ([*]|0[.]0[.]0[.]0|.::.):[0-9]")' }

  model:
    diagnose: Read the names in the leader's data directory, and its environment files
    at: leader
    run: |
      [ -n ${here.pod} ] || [ ! -d ${here.data_dir} ] || ls -I lost+found -I peers.json -- ${here.data_dir}/ || exit
      [ -z ${here.pod}${here.container} ] || exit 0
      files=$(systemctl show -P EnvironmentFiles ledger) || exit
      printf '%s\n' "$files" | cut -d ' ' -f 1 | while read -r file; do [ ! -s "$file" ] || echo "$file"; done
    out:
      data: 'split("\n") | map(select(test("^/|[.](toml|ya?ml|conf|env|crt|key|pem)$") | not))'
      settings: 'split("\n") | map(select(startswith("/"))) | join(", ")'

  own_unit:
    diagnose: The node has a unit that can join, or belay can write one
    at: ${node}
    run: |
      state=$(systemctl show -P LoadState ledger) || exit
      [ "$state" != not-found ] || exit 0
      check_data_dir
      case $all in *--single*) fail "It would start a cluster of its own. Take --single out of its unit and its environment" ;; esac
      user=$(systemctl show -P User ledger) || exit
      [ -z "$user" ] || [ "$user" = ${node.user} ] || fail "Its unit runs as $user. Set user to that in the inventory"
      case $all in *${node.data_dir}/peers.json*) ;; *) check_peers ;; esac    # only its first start gets the list of belay
      check_command --join && echo yes
    expect: . == "yes" or $steps.socket.everywhere and $steps.model.settings == ""
    otherwise: |
      if $steps.socket.everywhere then "The leader reads \($steps.model.settings), and the unit of belay would not"
      else "The leader listens on one address, and the unit of belay would listen on all" end + ". Give \($inputs.node.name) a unit as on the members"
    out: { exists: . == "yes" }

  install:
    use: common/install
    when: $inputs.archive != ""
    needs: [plain, reach, own_unit]
    with: { node: "${node}", programs: "inferadb-ledger,grpcurl", archive: "${archive}" }

  vacant:                   # copied data includes node_id, so two members would count as one
    diagnose: Ledger is installed on the node, is stopped, and has no old data
    needs: [install]
    at: ${node}
    run: |
      type inferadb-ledger grpcurl curl >/dev/null 2>&1 ||
        { echo "inferadb-ledger, grpcurl or curl is missing: --set archive=FILE" >&2; exit 1; }
      ! systemctl is-active --quiet ledger || { echo "ledger is already running" >&2; exit 1; }
      [ ! -e ${node.data_dir}/node_id ] || {
        echo "there is data of node_id $(cat ${node.data_dir}/node_id) in" ${node.data_dir}: set it aside first >&2; exit 1; }
      [ ! -d ${node.data_dir} ] || ls -A -- ${node.data_dir}/
    expect: split("\n") | . - $steps.model.data == .
    otherwise: '"\($inputs.node.data_dir) has old data there: \(split("\n") | . - (. - $steps.model.data) | join(", ")). Set all of it aside first"'
    out: { files: split("\n") | join("/") }

  directory:
    diagnose: Check whether it has a data directory
    at: ${node}
    run: '[ ! -e ${node.data_dir} ] || echo yes'
    out: { exists: . == "yes" }

  room: { use: ledger/check-room, with: { node: "${node}" } }

  seeds:
    diagnose: List the peers for the new node
    needs: []
    out: { peers: '[$cluster.members[] | {addr: .address}] | tojson' }

  user: { use: common/add-user, needs: [reach, room, seeds], with: { node: "${node}", user: "${node.user}" } }

  unit:                     # the document starts it in the foreground, and stops it as a unit
    act: Write the unit that starts it
    when: $steps.own_unit.exists != true
    at: ${node}
    file: { path: /etc/systemd/system/ledger.service, template: ledger.service, mode: "0644" }

  peers:                    # in a loop, the members are known only when this node's turn comes
    act: Write the list of peers
    at: ${node}
    run: |
      own_directory ${node.user} ${node.data_dir} || exit
      [ ! -e ${node.data_dir}/peers.json ] || copy_file ${node.data_dir}/peers.json ${node.data_dir}.peers-before-${run.id} || exit
      write_peers ${steps.seeds.peers} && chown -h -- ${node.user} ${node.data_dir}/peers.json
    rollback:
      run: |
        old=${node.data_dir}.peers-before-${run.id}
        [ ! -e "$old" ] && [ ! -L "$old" ] || { own_directory ${node.user} ${node.data_dir} && move_file "$old" ${node.data_dir}/peers.json; exit; }
        rm -f -- ${node.data_dir}/peers.json
        [ ${steps.directory.exists} = true ] || rmdir -- ${node.data_dir} 2>/dev/null || true

  start:
    act: Start Ledger on it
    at: ${node}
    effect: { start: "${node}" }
    run: systemctl daemon-reload && start_mode join --peers ${node.data_dir}/peers.json --join && systemctl start ledger
    rollback:               # a node_id that stays behind would keep the next attempt from joining
      effect: { stop: "${node}" }
      run: |
        rm -f /run/systemd/system/ledger.service.d/zz-join.conf
        systemctl disable --quiet --now ledger
        systemctl reset-failed ledger
        [ -e ${node.data_dir} ] || exit 0
        make_directory ${node.data_dir}.set-aside-${run.id} && files=$(ls -A -- ${node.data_dir}/) || exit
        echo "$files" | while read -r name; do    # only what the server has made
          case //${steps.vacant.files}/ in */"$name"/*) ;; *) move_file ${node.data_dir}/"$name" ${node.data_dir}.set-aside-${run.id}/"$name" || exit ;; esac
        done
