clusters:
  "lab":
    system: zookeeper
    nodes:
      "n1": { address: "10.96.39.11", state: member, vars: {"server_id":1} }
      "n2": { address: "10.96.39.12", state: member, vars: {"server_id":2} }
      "n3": { address: "10.96.39.13", state: member, vars: {"server_id":3} }
      "n4": { address: "10.96.39.14", state: spare, vars: {"server_id":4} }
      "n5": { address: "10.96.39.15", state: spare, vars: {"server_id":5} }
