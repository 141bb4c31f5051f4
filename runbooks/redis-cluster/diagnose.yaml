runbook: redis-cluster/diagnose
summary: Find problems and early warnings in a Redis Cluster.

steps:
  saved:
    diagnose: Redis saves its data
    at: members
    run: redis config get appendonly save
    out: { persistent: 'test("yes|[0-9]")' }

findings:
  node_down:
    severity: critical
    when: '[$cluster.members[] | select(.healthy | not)]'
    means: ${it.name} does not serve
    evidence: $it.health
    mend: belay replace-node ${it.name} --with SPARE
  no_spare_copy:
    when: '[$cluster.groups[] | select(.tolerates < 1)]'
    means: ${it.name} cannot tolerate a failure
    evidence: '"nodes: \($it.members | join(", ")); down: \($it.down | join(", "))"'
    mend: belay add-node SPARE
  slot_half_moved:
    when: '[$cluster.members[] | select(.moving == true)]'
    means: a slot of ${it.name} is half moved
    evidence: $it.slots
    mend: redis-cli --cluster fix ADDRESS:PORT
  no_persistence:
    when: '[$steps.saved.nodes[] | select(.ok and (.persistent | not))]'
    means: ${it.node} saves nothing. If it restarts as a master, its replicas delete their data too
    mend: redis-cli config set appendonly yes
