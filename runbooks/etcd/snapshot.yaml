runbook: etcd/snapshot
summary: Save a snapshot on one member, and prove that etcd starts from it.
inputs:
  directory: { type: string, default: /var/backups/etcd, pattern: '/[\w./-]+', help: "where it is saved; needs room for two copies of the data, and 384 MB more" }
  without_v2: { type: bool, default: false, help: you have saved the keys of the v2 API yourself or need none of them }

steps:
  old_api:                                  # it does not list keys that begin with _, so belay cannot tell that it has none
    diagnose: The v2 API is off
    when: $inputs.without_v2 | not
    at: healthy
    run: |
      all=$(settings) || exit
      ! printf '%s\n' "$all" | grep -qiE "^[^#]*enable.v2([=:] *[\"']?[t1]| |\$)" && ! said=$(page ${here.client_url}/v2/stats/self 2>&1) ||
        fail "a snapshot would lack the keys of the v2 API. Save them with ETCDCTL_API=2 etcdctl backup, and add --set without_v2=true"
      case $said in *'error: 404'*) ;; *) fail "belay could not ask whether the v2 API is on: $said. If you need none of its keys, add --set without_v2=true" ;; esac

  same_data:
    diagnose: The members have the same data
    expect: $before.diverged == []
    otherwise: '"belay cannot tell whose data to save: \($before.diverged | join(", ")). Save each one with etcdctl"'

  same_hash: { use: etcd/check-hash }

  save:                                     # the trial server has no TLS, so it listens only on sockets in a private directory
    act: Save a snapshot in ${directory}, and start a separate etcd from it
    at: any(members)
    # belay: allow rm-of-reference because the name is the ID of this run
    # belay: allow lost-failure because an empty revision fails the comparison
    run: |
      set -e
      umask 077
      program=$(etcd_program)
      revision() { etcdctl --endpoints="$1" --dial-timeout=60s --command-timeout=60s endpoint status -w fields | grep '^"Revision"' | cut -d ' ' -f 3; }
      mkdir -p ${directory}/${run.id}.trial
      cd -P ${directory}/${run.id}.trial
      # The owner of the directory may have put something else there.
      [ -O . ] && [ "$${PWD##*/}" = ${run.id}.trial ] || fail "somebody else has made $PWD. Choose a directory that only you can write"
      trap 'rm -rf -- "$PWD"' EXIT          # at once: the member may need this disk
      size=$(etcdctl --endpoints=${here.client_url} endpoint status -w fields | sed -n 's/^"DBSize" : //p' | tr -dc 0-9)
      free=$(df -B1M --output=avail . | tail -n 1 | tr -d ' ')
      [ -n "$size" ]
      needed=$((size / 524288 + 384))       # the trial server's log, and the next ones of the member
      [ "$free" -ge "$needed" ] || fail "a snapshot needs $needed MB, and" ${directory} "has $free MB. A full disk would stop etcd: make room, or choose another directory"
      # This read goes through the leader, so the member has each confirmed write afterwards. It needs no user.
      said=$(etcdctl --endpoints=${here.client_url} endpoint health 2>&1) || case $said in *'Active Alarm'*) ;; *) fail "the snapshot could lack the newest writes: $said" ;; esac
      before=$(revision ${here.client_url})
      etcdctl --endpoints=${here.client_url} snapshot save snapshot.db
      set -- snapshot restore snapshot.db --data-dir data
      if type etcdutl >/dev/null 2>&1; then etcdutl "$@"; else etcdctl "$@"; fi
      env -i PATH="$PATH" "$program" --data-dir data --listen-peer-urls unix://peer:0 --listen-client-urls unix://client:0 --advertise-client-urls unix://client:0 > log 2>&1 &
      trial=$!
      unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
      restored=$(revision unix://client:0)
      kill "$trial" && wait "$trial" || true
      [ "$restored" -ge "$before" ] || { tail -n 5 log >&2; echo "the restored etcd does not have revision $before" >&2; exit 1; }
      mv -T snapshot.db ../${run.id}.db
    timeout: 30m
    rollback: rm -rf -- ${directory}/${run.id}.trial   # a proven snapshot stays: a failed run may need it

  serves:
    verify: The cluster still has a leader
    expect: $cluster.leader != null
    otherwise: '"the cluster has no leader"'
    within: 30s
