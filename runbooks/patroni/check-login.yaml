runbook: patroni/check-login
summary: Check that nodes could replicate from other ones. They log in as Patroni would, and the password stays on the node.
inputs:
  from: { type: nodes, help: the nodes that would follow }
  to: { type: nodes, help: the members that would lead }
  restarts: { type: bool, default: false, help: whether Patroni reads its configuration again before that }
  copies: { type: bool, default: false, help: "whether they need a full copy, which comes from the leader or a member with clonefrom" }

steps:
  login:                                    # an open connection outlives a password that has expired or changed
    diagnose: ${from} could follow ${to}
    at: ${from}
    when: |
      ($inputs.copies | not) or ($before.members | any((.name | IN($inputs.to[].name)) and (.leads or .running and .tags.clonefrom == true)))
    each: { next: "${to}" }
    run: |
      reloaded=$(sql -c 'select extract(epoch from pg_conf_load_time())' 2>/dev/null)
      like_the_unit
      export PGHOST=${next.member.host} PGPORT=${next.member.port}
      said=$(with_patroni - ${here.config_file} ${restarts} ${copies} "$reloaded" ${here.name} ${next.name} 2>&1) || fail "it could not follow" ${next.name}": $said"
    stdin: |
      import os, re, subprocess, sys
      from patroni.config import Config
      file, restarts, copies, reloaded, own, other = sys.argv[1:]
      config = Config(file, validator=None)
      login = config["postgresql"]["authentication"]["replication"]
      names = {"PG" + key.replace("username", "user").replace("_", "").upper(): str(value) for key, value in login.items()}
      # This file has the password with which it has last connected. A reload of Patroni also reloads PostgreSQL.
      kept = config["postgresql"].get("pgpass") or os.path.expanduser("~/pgpass")
      if restarts == "false" and os.path.isfile(kept) and os.stat(file).st_ctime > float(reloaded or 0):
          fields = [re.sub(r"\\(.)", r"\1", field) for field in re.findall(r"(?:\\.|[^:\n])+", open(kept).readline())]
          if fields[3:-1] == [names["PGUSER"]] and fields[-1] != names.get("PGPASSWORD", fields[-1]):
              sys.exit("Patroni has not loaded the password in its configuration. Run patronictl reload")
      if own == other:
          sys.exit()
      result = subprocess.run(["psql", "-XAtwc", "IDENTIFY_SYSTEM", "replication=true connect_timeout=4"],
                              env={**os.environ, **names}, stderr=subprocess.PIPE, universal_newlines=True)
      # A cascading replica may have no way to the leader. But all members have the same passwords.
      if result.returncode and (copies == "true" or "password" in result.stderr or not (config.get("tags") or {}).get("replicatefrom")):
          sys.exit(result.stderr)
