runbook: stemedb/add-node
summary: Add a spare node to a StemeDB cluster, and copy the data to it.
verb: add-node
covers: [ST3]
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 15m, help: how long copying the data may take }
  settle: { type: duration, default: 1m, help: how long the members may take to see one another }
  rtt_limit: { type: int, default: 5, min: 1, help: "the limit for the round trip to a member (in milliseconds)" }
  room: { type: size, default: 50GB, help: how much free space the data disk needs }
  lag_limit: { type: int, default: 1, min: 1, help: how many seconds a replica may be behind }
  probe: { type: bool, default: true, help: whether to write one test assertion and read it on the new node }

steps:
  install:
    use: stemedb/install
    with: { node: "${node}", rtt_limit: "${rtt_limit}", room: "${room}" }

  enter:
    use: stemedb/join
    with: { node: "${node}", patience: "${patience}", settle: "${settle}", lag_limit: "${lag_limit}", probe: "${probe}" }
