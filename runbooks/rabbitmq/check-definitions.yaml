runbook: rabbitmq/check-definitions
summary: Check that the start of a node would not overwrite the policies and users of the cluster.
inputs:
  node: { type: node, help: the node that starts }

steps:
  import:
    diagnose: ${node} imports no definitions when it starts
    at: ${node}
    run: |
      all=$(settings) && printf '%s\n' "$all" | sed -nE 's/^((management[.])?load_definitions|definitions[.](local[.]path|https[.]url)).*/\1/p
        s/^erlang: .*\b(load_definitions|import_backend)\b.*/\1 in advanced.config, rabbitmq.config or the arguments of Erlang/p'
    expect: . == ""
    otherwise: '"With \(.), its start overwrites the policies and users of the whole cluster. An old policy can drop messages. Take this setting out"'
