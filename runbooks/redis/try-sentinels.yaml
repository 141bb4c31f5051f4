runbook: redis/try-sentinels
summary: Test the password that each sentinel runs with. It does not tell that password, and its file may be newer.
inputs:
  node: { type: node, help: the member that is about to stop or to hand over }

steps:
  replica:
    diagnose: Choose a replica for the test
    out:
      place: '[$before.members[] | select(.healthy and .role == "slave")] | sort_by(.name != $inputs.node.name)[0].id // ""'
      own: '[$before.members[] | select(.sentinel == "running").id | sub(":[0-9]+$"; "")] | sort | join(",")'

  login:                                    # not while belay plans: with a wrong password, the sentinel loses this replica
    verify: Each sentinel logs in again when belay closes the link on which it listens
    when: $steps.replica.place != ""
    at: answering
    # belay: allow text-may-run because the values are addresses from the observation
    run: |
      has_sentinel || exit 0
      replica=${steps.replica.place} own=${steps.replica.own} id=$(sentinel myid) || exit
      try_login "$id" ${here.address} "$replica"
      [ "$${own%%,*}" = ${here.address} ] || exit 0    # the first member also tries the sentinels on other machines
      peers=$(table 'ip runid flags' sentinels ${here.master}) || exit
      echo "$peers" | while read -r address id flags; do
        case ,$own,$flags in *",$address,"* | *s_down*) ;; *) [ -z "$id" ] || try_login "$id" "$address" "$replica" </dev/null ;; esac
      done
    within: 1s
