clusters:
  "lab":
    system: chainfire
    dialect: mtls
    nodes:
      "n1": { address: "192.0.2.11", state: member, vars: {"cluster_id":1,"node_id":1} }
      "n2": { address: "192.0.2.12", state: member, vars: {"cluster_id":1,"node_id":2} }
      "n3": { address: "192.0.2.13", state: member, vars: {"cluster_id":1,"node_id":3} }
      "n4": { address: "192.0.2.14", state: spare, vars: {"cluster_id":1,"node_id":4} }
      "n5": { address: "192.0.2.15", state: spare, vars: {"cluster_id":1,"node_id":5} }
