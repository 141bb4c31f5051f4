clusters:
  "lab":
    system: rabbitmq
    nodes:
      "n1": { address: "10.186.98.11", state: member }
      "n2": { address: "10.186.98.12", state: member }
      "n3": { address: "10.186.98.13", state: member }
