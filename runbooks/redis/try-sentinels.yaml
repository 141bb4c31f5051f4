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
      try() {                               # ID ADDRESS
        name=sentinel-$(printf %.8s "$1") links=$(at "$replica" client list) || exit
        case $links in *" name=$name-cmd "*) ;; *) return 0 ;; esac    # it has no link, or may not name it
        listens() { printf '%s\n' "$links" | sed -n "s/^id=\([0-9]*\) .* name=$name-pubsub .* sub=[1-9].*/\1/p" | tail -n 1; }
        old=$(listens)
        [ -z "$old" ] || at "$replica" client kill id "$old" >/dev/null || exit
        for _ in $(seq 40); do
          sleep 0.2
          links=$(at "$replica" client list type pubsub) || exit
          case $(listens) in '' | "$old") ;; *) return 0 ;; esac
        done
        fail "the sentinel at $2 cannot log in again, and has lost $replica in this test. It may run with an older password than its file has. Run SENTINEL SET" ${here.master} "auth-pass PASSWORD on each sentinel now"
      }
      try "$id" ${here.address}
      [ "$${own%%,*}" = ${here.address} ] || exit 0    # the first member also tries the sentinels on other machines
      peers=$(table 'ip runid flags' sentinels ${here.master}) || exit
      echo "$peers" | while read -r address id flags; do
        case ,$own,$flags in *",$address,"* | *s_down*) ;; *) [ -z "$id" ] || try "$id" "$address" </dev/null ;; esac
      done
    within: 1s
