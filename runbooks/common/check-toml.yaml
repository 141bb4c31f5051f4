runbook: common/check-toml
summary: Check that a healthy member could read its TOML file again.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  files:                                    # `unit_and_file` is a function of system.yaml. The file may hold secrets, so it stays on the node
    diagnose: The configuration of ${node} is valid TOML, and its user can read it
    when: $before.nodes | any(.name == $inputs.node.name and .state == "serves")
    at: ${node}
    run: |
      set -- $(unit_and_file)
      [ -e "$2" ] || exit 0                 # the guard `next_start` knows whether it needs one
      user=$(systemctl show -P User "$1") || exit
      LC_ALL=C awk '
        function wrong(what) { print FILENAME, what, "in line", line + 1; exit }
        function take(pattern,  copy) {
          if (!match(rest, "^(" pattern ")")) return 0
          copy = word = substr(rest, 1, RLENGTH); rest = substr(rest, RLENGTH + 1); line += gsub(/\n/, "", copy); return 1 }
        function gap() { take("([ \t\r\n]|#[^\n]*)+") }
        function key(  name) {
          do { take("[ \t]+"); if (!take("[A-Za-z0-9_-]+|" text)) wrong("lacks a key"); gsub(/["\047]/, "", word); name = name (name == "" ? "" : ".") word } while (take("[ \t]*[.]"))
          return name }
        function pair(table,  name) {
          name = key(); if (!take("[ \t]*=[ \t]*")) wrong("lacks a =")
          if (seen[table, name]++) wrong("has " name " twice")
          value() }
        function list(end, table) {
          for (gap(); !take("[" end "]"); gap()) {
            if (table) pair(table); else value()
            gap(); if (!take(",") && index(rest, end) != 1) wrong("lacks a comma or a " end) } }
        function value() {
          if (take("[[]")) list("]"); else if (take("[{]")) list("}", ++tables)
          else if (!take(long "|" text) && !(take("true|false|[+-]?(inf|nan|0[xob][0-9A-Fa-f_]+|(0|[1-9][0-9_]*)([.][0-9_]+)?([eE][+-]?[0-9_]+)?)|[0-9]+[-:][0-9]+[-:][0-9TZ:.+-]+( [0-9][0-9Z:.+-]+)?") &&
            rest ~ /^[] \t\r\n#,}]/)) wrong("lacks quotes") }
        { rest = rest $0 "\n" }
        END { text = "\"([^\"\\\\\n]|\\\\[btnfrexuU\"\\\\])*\"|\047[^\047\n]*\047"; long = "\"\"\"(\"?\"?([^\"\\\\]|\\\\.))*\"\"\"\"?\"?|\047\047\047(\047?\047?[^\047])*\047\047\047\047?\047?"
          take("\357\273\277")
          for (gap(); rest != ""; gap()) {
            if (take("[[][[]")) { name = key(); lists[name] = table = ++tables; if (!take("[ \t]*]]")) wrong("lacks a ]") }
            else if (take("[[]")) { table = "[" key() "]"; if (!take("[ \t]*]")) wrong("lacks a ]")
              for (name in lists) if (index(table, "[" name ".") == 1) table = table lists[name]
              if (seen[table]++) wrong("has " table " twice") }
            else pair(table)
            if (!take("[ \t\r]*(#[^\n]*)?\n")) wrong("has more than one value") } }' "$2" || exit
      runuser -u "$${user:-root}" -- test -r "$2" 2>/dev/null || echo "the user $${user:-root} cannot read $2"
    expect: . == ""
    otherwise: '"It would not start again: \(split("\n")[0]). Correct that first"'
