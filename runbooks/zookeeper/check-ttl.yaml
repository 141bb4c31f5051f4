runbook: zookeeper/check-ttl
summary: Check that a server keeps the TTL nodes. Without extendedTypesEnabled it drops them, and no other server notices.
inputs:
  node: { type: node, help: the server that starts }
  effect: { type: string, default: join, help: what happens to it }

steps:
  own:                                      # belay cannot be sure that a Java property reaches the server
    diagnose: Read extendedTypesEnabled from zoo.cfg
    at: ${node}
    run: setting extendedTypesEnabled
    out: { is_off: 'ascii_downcase != "true" and ($inputs.node.may_differ | contains("extendedTypesEnabled") | not)' }

  ensemble:                                 # the parent does not exist, so nothing changes
    diagnose: The running ensemble accepts no TTL nodes
    when: |                                 # a member that this run has stopped has passed this step then
      $steps.own.is_off != false and $before.leader != null
      and ($inputs.effect != "start" or ($before.members | all(.name != $inputs.node.name or (.healthy | not))))
    at: any(healthy)
    run: |
      client 'create -t 1 /zookeeper/none/none'
      case $said in
        *Unimplemented*) ;;
        *'does not exist'*) fail ${node.name} "would drop the TTL nodes. Write extendedTypesEnabled=true into its" ${node.config_file} ;;
        *) fail "belay could not check whether the ensemble has TTL nodes: $(client_error)" ;;
      esac

  data:
    diagnose: Without a leader, the data of ${node} has no TTL nodes
    needs: [own]
    when: $steps.own.is_off != false and $before.leader == null
    at: ${node}
    run: |
      directories
      has() { dump "$1" "$2" 2>&1 | grep -aiE -m 1 "$3"; }
      found() { fail "it would drop the TTL nodes. Write extendedTypesEnabled=true into" ${node.config_file}; }
      for snapshot in $(ls -t "$snapshots"/snapshot.*) ''; do    # ZooKeeper too skips one that is damaged
        [ -n "$snapshot" ] || fail "belay can read no snapshot in $snapshots"
        case $(has SnapshotFormatter "$snapshot" 'ephemeralOwner = 0xff0000|^Session Details') in *0xff*) found ;; Session*) break ;; esac
      done
      for log in $(ls -t "$logs"/log.* 2>/dev/null); do
        case $(has persistence.TxnLogToolkit "$log" 'createTTL[ :]|^EOF reached') in
          EOF*) ;;
          '') [ ! -s "$log" ] || fail "belay cannot read $log to its end, so it may have TTL nodes. Write extendedTypesEnabled=true into" ${node.config_file} ;;
          *) found ;;
        esac
        [ ! "$log" -ot "$snapshot" ] || break
      done
    timeout: 10m
