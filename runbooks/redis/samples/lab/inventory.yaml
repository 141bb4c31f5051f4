clusters:
  "lab":
    system: redis
    nodes:
      "n1": { address: "10.152.135.11", state: member, vars: {"master":"orders"} }
      "n2": { address: "10.152.135.12", state: member, vars: {"master":"orders"} }
      "n3": { address: "10.152.135.13", state: member, vars: {"master":"orders"} }
