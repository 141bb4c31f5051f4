clusters:
  "lab":
    system: redis-cluster
    nodes:
      "n1": { address: "10.188.60.11", state: member }
      "n2": { address: "10.188.60.12", state: member }
      "n3": { address: "10.188.60.13", state: member }
      "n4": { address: "10.188.60.14", state: member }
