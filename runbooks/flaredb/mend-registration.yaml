runbook: flaredb/mend-registration
summary: Fix a FlareDB store that cannot register with PD, and wait until it registers.
covers: [FD2]
inputs:
  node: { type: node, help: the store that does not register }
  cause:
    type: choice
    choices: [network, settings, duplicate-id, tls]
    help: what `belay diagnose flaredb/registration` found
  patience: { type: duration, default: 2m, help: how long it may take to register afterwards }

steps:
  newcomer:                                 # if two stores share an ID, PD lists the older one
    diagnose: PD does not list this node as a healthy store
    expect: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name or (.healthy | not)))
    otherwise: 'if $cluster.agreed then "\($inputs.node.name) is a healthy store already" else "belay could not read the stores from PD. See belay status" end'

  foreign:
    diagnose: It is no store of another PD
    when: $before.members | all(.name != $inputs.node.name)
    at: ${node}
    run: |
      other=$(setting pd_addr < ${node.settings}) && own=$(setting addr < ${node.settings}) || exit
      other=$${other#*//}
      case $other in '' | ${node.pd_address}:${node.pd_port}) exit 0 ;; esac
      unasked() {                           # a wrong address, or a PD that is down
        files=$([ ! -e ${node.data_dir} ] || ls -I lost+found -- ${node.data_dir}) || exit
        [ -n "$files" ] || exit 0
        fail "it has data, and $other, which its settings name as PD, gives no list of stores. It may belong to another cluster. If not, move its data away"
      }
      connects "$${other%:*}" "$${other##*:}" || unasked
      for scheme in http https; do
        stores=$(request --fail "$scheme://$other/pd/api/v1/stores" 2>/dev/null) && break
        case $?,$scheme in 22,*) unasked ;; *,https) fail "belay could not ask $other, which its settings name as PD, whether it is a store there. If not, correct pd_addr yourself" ;; esac
      done
      printf '%s\n' "$stores" | grep -oE '"address": *"[^"]+' | cut -d '"' -f 4 | grep -qxF -e ${node.address}:${node.store_port} -e "$own" || exit 0
      fail "the PD at $other lists it as a store, so it may belong to another cluster. Remove it there first"

  stranger:
    diagnose: PD has no regions at the address of this node
    when: $inputs.cause == "duplicate-id"
    expect: $cluster.members | all(.name != $inputs.node.name or .regions == 0)
    otherwise: '"PD lists \($inputs.node.name) as a store, so its ID is its own. To give up its data, use belay remove-node"'

  complete:                                 # a store with a new address or port looks like a duplicate of itself
    diagnose: Each store with regions is up, so this node has none of them
    when: $inputs.cause == "duplicate-id"
    expect: $cluster.members | all(.healthy or .regions == 0)
    otherwise: |
      "\([$cluster.members[] | select((.healthy or .regions == 0) | not).name] | join(", ")) is not up, and \($inputs.node.name) may have the only copy of its regions. "
      + "Start it, or remove it first. If \($inputs.node.name) is that store, give it its old address and port"

  unique:
    diagnose: The store_id in the inventory is unused
    when: $inputs.cause == "duplicate-id"
    needs: []
    at: ${node}
    run: request --fail ${here.every_store}
    parse: json
    expect: >-
      $inputs.node.store_id > 0
      and ([.stores[] | (.store // .).id] | (all(type == "number") and (index($inputs.node.store_id) | not)))
    otherwise: '"PD knows the store_id \($inputs.node.store_id), or it is 0. Give \($inputs.node.name) an unused one in the inventory"'

  machine:
    use: flaredb/check-pd
    when: $inputs.cause == "duplicate-id"
    with: { node: "${node}" }

  firewall:                                 # Debian comes without firewalld
    diagnose: firewalld is installed on PD's machine
    when: $inputs.cause == "network"
    needs: []
    at: pd
    run: |
      command -v firewall-cmd >/dev/null ||
        { echo "there is no firewalld: open port" ${here.pd_port} "by hand, see iptables -L -n" >&2; exit 1; }

  client_auth:
    use: common/read-client-auth
    needs: []
    when: $inputs.node.scheme == "https"
    with: { node: "${node}", file: "${node.settings}" }
    out: { asks: $steps.result.asks }

  stop:                                     # first: the store must not register just before it is stopped
    act: Stop FlareDB on ${node}
    needs: [complete, machine, firewall, client_auth]
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: flaredb, state: stopped }

  open:
    act: Open PD's port on PD's machine
    when: $inputs.cause == "network"
    at: pd
    run: firewall-cmd --permanent --add-port=${here.pd_port}/tcp && firewall-cmd --add-port=${here.pd_port}/tcp
    idempotent: true
    rollback: none
    because: other stores may depend on this port from then on

  address:
    act: Set the correct PD address in the settings
    when: $inputs.cause == "settings"
    at: ${node}
    file: { path: "${node.settings}", format: toml, set: { pd_addr: "${node.pd_address}:${node.pd_port}" } }

  number:
    act: Set store_id to ${node.store_id}, as in the inventory
    when: $inputs.cause == "duplicate-id"
    at: ${node}
    file: { path: "${node.settings}", format: toml, set: { store_id: "${node.store_id}" } }

  aside:                                    # not wiped, in case this is the older store after all
    act: Set the data with the old store ID aside
    when: $inputs.cause == "duplicate-id"
    at: ${node}
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}", missing: ok }

  directory:
    act: Make a new data directory
    when: $inputs.cause == "duplicate-id"
    at: ${node}
    run: own_directory ${node.user} ${node.data_dir}
    idempotent: true
    rollback: { covered-by: aside }

  secure:
    act: Enable TLS in the settings
    when: $inputs.cause == "tls" and $inputs.node.scheme == "https"
    at: ${node}
    file:
      path: ${node.settings}
      format: toml
      set:
        tls.cert_file: ${node.cert_file}
        tls.key_file: ${node.key_file}
        tls.ca_file: ${node.ca_file}
        tls.require_client_cert: ${steps.client_auth.asks}

  plain:
    act: Disable TLS, because PD does not use it
    when: $inputs.cause == "tls" and $inputs.node.scheme == "http"
    at: ${node}
    file:
      path: ${node.settings}
      format: toml
      remove: [tls]

  register:
    use: flaredb/register
    with: { node: "${node}", patience: "${patience}" }
