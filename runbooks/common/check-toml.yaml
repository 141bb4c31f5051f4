runbook: common/check-toml
summary: Check that a healthy member could read its TOML file again.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  files:                                    # `unit_and_file` is a function of system.yaml
    diagnose: The configuration of ${node} has no table or key twice, and its user can read it
    when: $before.nodes | any(.name == $inputs.node.name and .state == "serves")
    at: ${node}
    run: |
      set -- $(unit_and_file)
      [ -e "$2" ] || exit 0                 # the guard `next_start` knows whether it needs one
      user=$(systemctl show -P User "$1") || exit
      awk '!is_text { sub(/^[^"\047#]*("[^"]+"[^"\047#]*|\047[^\047]+\047[^"\047#]*)*#/, "&\n"); sub(/\n.*/, "") }
        { was_text = is_text; is_text = (is_text + gsub(/"""|\047\047\047/, "\"")) % 2; if (was_text) next }
        { sub(/#.*/, ""); gsub(/[ \t\r]/, "") } /^\[\[/ { table = NR; next } /^\[[A-Za-z_][A-Za-z0-9_.-]*\]$/ { table = $0; if (seen[table]++) print FILENAME, "has", table, "twice" }
        /^\[[A-Za-z_][A-Za-z0-9_.-]*$/ { print FILENAME, "lacks a ] in line", NR }
        /^[A-Za-z0-9_.-]+=([A-Za-z\/]|[0-9.]+[A-Za-z]+$|[0-9]+[.][0-9]+[.])/ && !/=(true|false|inf|nan|0x.*)$/ { print FILENAME, "lacks quotes in line", NR }
        /^[A-Za-z0-9_.-]+=/ { sub(/=.*/, ""); if (seen[table, $0]++) print FILENAME, "has", $0, "twice" }' "$2" || exit
      runuser -u "$${user:-root}" -- test -r "$2" 2>/dev/null || echo "the user $${user:-root} cannot read $2"
    expect: . == ""
    otherwise: '"It would not start again: \(split("\n")[0]). Correct that first"'
