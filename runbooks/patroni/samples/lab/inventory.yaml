clusters:
  "lab":
    system: patroni
    nodes:
      "n1": { address: "10.194.201.11", state: member, vars: {"scope":"orders","version":"15"} }
      "n2": { address: "10.194.201.12", state: member, vars: {"scope":"orders","version":"15"} }
      "n3": { address: "10.194.201.13", state: member, vars: {"scope":"orders","version":"15"} }
      "n4": { address: "10.194.201.14", state: spare, vars: {"scope":"orders","version":"15"} }
