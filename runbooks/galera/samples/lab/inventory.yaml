clusters:
  "lab":
    system: galera
    nodes:
      "n1": { address: "10.73.81.11", state: member }
      "n2": { address: "10.73.81.12", state: member }
      "n3": { address: "10.73.81.13", state: member }
      "n4": { address: "10.73.81.14", state: spare }
