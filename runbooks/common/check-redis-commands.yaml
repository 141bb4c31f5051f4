runbook: common/check-redis-commands
summary: Check that Redis servers know the commands of a master. A replica skips each write that it does not know.
inputs:
  nodes: { type: nodes, help: the servers that follow it or take over }
  like: { type: nodes, default: none, help: the server to compare with; otherwise one healthy member must match }

steps:
  # belay: allow lost-answer because the next step reports a node that is missing
  renamed:                                  # CONFIG GET does not show this setting. The new names are secrets
    diagnose: Read which commands are renamed
    at: ["${nodes}", "healthy - ${nodes}", "${like}"]
    max_failures: 100%
    run: |
      lines=$(values ${here.config_file} rename-command) || exit
      printf '%s\n' "$lines" | tr -d "\"' " | tr A-Z a-z | sort -u | sha256sum
    out: { digest: . }

  known:                                    # other members need not answer
    diagnose: belay could read them
    expect: '[$inputs.nodes[].name, $inputs.like[]?.name] - [$steps.renamed.nodes[]?.node] == []'
    otherwise: '"belay could not read the configuration of \([$inputs.nodes[].name, $inputs.like[]?.name] - [$steps.renamed.nodes[]?.node] | join(", "))"'

  same:
    diagnose: It has the same commands
    expect: |
      [$steps.renamed.nodes[] | select(.node | if $inputs.like[0] then IN($inputs.like[].name) else IN($inputs.nodes[].name) | not end).digest] as $known
      | ($steps.renamed.nodes | map(select(.node | IN($inputs.nodes[].name))) | all(.digest | IN($known[])))
      or any($inputs.nodes[], $inputs.like[]?; .may_differ | contains("rename-command"))
    otherwise: |
      if $inputs.like[0] == null and ($steps.renamed.nodes | all(.node | IN($inputs.nodes[].name))) then "No healthy member is left to compare its commands with. See belay diagnose"
      else "It has other rename-command lines. Make them equal and restart it, or name rename-command in the variable may_differ of the inventory" end

  pending:
    diagnose: No master still accepts a command that its file renames
    when: $inputs.like[0] == null and ($inputs.nodes | all(.may_differ | contains("rename-command") | not))
    at: "healthy - ${nodes}"
    empty: ok
    unreachable: skip
    run: |
      names=$(pending_renames) || exit
      [ -z "$names" ] || { info=$(redis info replication) || exit; [ "$(field role "$info")" != master ] || echo "$names"; }
    expect: . == ""
    otherwise: |
      "It still accepts \(split("\n") | join(", ")), and a replica that starts now would skip those writes. If no client uses them, name rename-command in the variable may_differ of the inventory"
