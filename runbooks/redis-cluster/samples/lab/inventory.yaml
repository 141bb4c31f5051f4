clusters:
  "lab":
    system: redis-cluster
    nodes:
      "n1": { address: "10.218.227.11", state: member }
      "n2": { address: "10.218.227.12", state: member }
      "n3": { address: "10.218.227.13", state: member }
      "n4": { address: "10.218.227.14", state: member }
