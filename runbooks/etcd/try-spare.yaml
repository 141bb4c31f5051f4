runbook: etcd/try-spare
summary: Prove that etcd starts on a spare node, as an empty cluster of its own at an address that no client uses.
inputs:
  node: { type: node, state: spare, help: the spare node }

steps:
  reach:
    diagnose: The spare reaches the peer port of every healthy member
    at: ${node}
    each: { peer: healthy }
    run: reaches_any ${peer.peer_url} || fail "it cannot connect to" ${peer.name} at ${peer.peer_url}". Check the firewall"

  empty:
    diagnose: etcd is installed there, is not running and has no data
    at: ${node}
    run: |
      check_spare
      [ ! -L ${node.env_file} ] || fail ${node.env_file} "is a link, and belay would replace it. Let the unit read the real file, and set env_file in the inventory"

  settings: { use: etcd/check-settings, with: { node: "${node}" } }

  dependents: { use: common/check-dependents, with: { node: "${node}", unit: etcd } }

  start:                                    # in an environment file, the last line wins. A local client would use 127.0.0.1
    act: Start etcd on ${node} for a trial, and stop it again
    at: ${node}
    # belay: allow stop-without-effect because the node is not a member
    run: |
      file=${node.env_file}
      [ ! -e "$file" ] || beside_env cp -pT -- "$file" "$file".before-${run.id} || exit
      beside_env touch -- "$file".trial-${run.id} && beside_env tee -a -- "$file" >/dev/null || exit
      runs() { systemctl is-active --quiet etcd && [ -d ${node.data_dir}/member/wal ]; }
      systemctl start etcd && for try in $(seq 20); do runs && break; sleep 0.5; done
      runs || { journalctl -q -o cat -n 4 -u etcd >&2; fail "etcd does not start on" ${node.name}; }
      systemctl stop etcd || exit
      [ ! -e ${node.data_dir}/member ] || (cd -P ${node.data_dir} && mv -T member member.trial-${run.id}) || exit
      if [ -e "$file".before-${run.id} ]; then beside_env mv -T -- "$file".before-${run.id} "$file"; else rm -f -- "$file"; fi || exit
      rm -f -- "$file".trial-${run.id}
    stdin: |

      ETCD_NAME=trial
      ETCD_DATA_DIR=${node.data_dir}
      ETCD_LISTEN_PEER_URLS=${node.listen_peer_url}
      ETCD_INITIAL_ADVERTISE_PEER_URLS=${node.peer_url}
      ETCD_LISTEN_CLIENT_URLS=${node.scheme}://127.77.0.1:${node.client_port}
      ETCD_ADVERTISE_CLIENT_URLS=${node.scheme}://127.77.0.1:${node.client_port}
      ETCD_INITIAL_CLUSTER=trial=${node.peer_url}
      ETCD_INITIAL_CLUSTER_STATE=new
      ETCD_INITIAL_CLUSTER_TOKEN=belay-trial
    timeout: 2m
    # belay: allow stop-without-effect because the node is not a member
    rollback: |
      file=${node.env_file}
      [ -e "$file".trial-${run.id} ] || exit 0
      systemctl stop etcd || exit
      [ ! -e ${node.data_dir}/member ] || (cd -P ${node.data_dir} && mv -T member member.trial-${run.id}) || exit
      if [ -e "$file".before-${run.id} ]; then beside_env mv -T -- "$file".before-${run.id} "$file"; else rm -f -- "$file"; fi || exit
      rm -f -- "$file".trial-${run.id}
