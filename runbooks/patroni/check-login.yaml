runbook: patroni/check-login
summary: Check that nodes could replicate from other ones. They log in as Patroni would, and the password stays on the node.
inputs:
  from: { type: nodes, help: the nodes that would follow }
  to: { type: nodes, help: the members that would lead }

steps:
  login:                                    # an open connection outlives a password that has expired or changed
    diagnose: ${from} could follow ${to}
    at: ${from}
    each: { next: "${to}" }
    run: |
      [ ${here.name} != ${next.name} ] || exit 0
      like_the_unit
      export PGHOST=${next.member.host} PGPORT=${next.member.port}
      said=$(with_patroni - ${here.config_file} 2>&1) || fail "it could not follow" ${next.name}": $said"
    stdin: |
      import os, subprocess, sys
      from patroni.config import Config
      config = Config(sys.argv[1], validator=None)
      login = config["postgresql"]["authentication"]["replication"]
      names = {"PG" + key.replace("username", "user").replace("_", "").upper(): str(value) for key, value in login.items()}
      result = subprocess.run(["psql", "-XAtwc", "IDENTIFY_SYSTEM", "replication=true connect_timeout=4"],
                              env={**os.environ, **names}, stderr=subprocess.PIPE, universal_newlines=True)
      # A cascading replica may have no way to the leader. But all members have the same passwords.
      if result.returncode and ("password" in result.stderr or not (config.get("tags") or {}).get("replicatefrom")):
          sys.exit(result.stderr)
