clusters:
  "lab":
    system: rabbitmq
    nodes:
      "n1": { address: "10.158.151.11", state: member }
      "n2": { address: "10.158.151.12", state: member }
      "n3": { address: "10.158.151.13", state: member }
      "n4": { address: "10.158.151.14", state: spare }
