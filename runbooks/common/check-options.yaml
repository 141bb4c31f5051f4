runbook: common/check-options
summary: Check that a server gets its settings from its files. belay reads only those, and an option in its unit would override them.
inputs:
  node: { type: node, help: the node that starts }
  unit: { type: string, help: its systemd unit }
  programs: { type: string, pattern: '[\w,-]+', help: "the names of the server: mariadbd,mysqld" }
  harmless: { type: string, help: "the options that belay need not know: --user --pid-file" }
  config: { type: string, default: "", help: the file that --config must name }

steps:
  options:                                  # only their names, because a value may be a password
    diagnose: The unit ${unit} on ${node} overrides no setting
    at: ${node}
    # belay: allow text-may-run because the values are names from the runbooks of a system
    run: |
      names=$(echo ${programs} | tr , '|') && text=$(systemctl show -P ExecStart -- ${unit}) || exit
      [ -z "$text" ] || text=$(printf '%s\n' "$text" | grep -v /init.d/ | grep -oE "[/ =]($names) .*") ||
        { echo "the unit" ${unit} "runs a script, so belay cannot tell how the server would start. Let ExecStart run the server itself" >&2; exit 1; }
      case $text in *'$'*)
        files=$(systemctl show -P EnvironmentFiles -- ${unit}) &&
          text=$(printf '%s\n' "$text" && systemctl show-environment && systemctl show -P Environment -- ${unit} &&
            for file in $(printf '%s\n' "$files" | cut -d ' ' -f 1); do [ ! -e "$file" ] || grep -v '^\s*[#;]' "$file" || [ $? = 1 ] || exit; done) || exit ;;
      esac
      used=$(printf '%s\n' "$text" | sed -nE 's,.*--config[= ]+([^ ;"]+).*,\1,p' | tail -n 1)
      [ -z ${config} ] || [ -z "$text" ] || [ "$used" = ${config} ] || [ "$used" -ef ${config} ] ||
        { echo "its unit names $${used:-no file} with --config, but the inventory names" ${config} >&2; exit 1; }
      printf '%s\n' "$text" | grep -oE "(^|[[:space:]=\"'])-(-[[:alnum:]_-]+|[[:alpha:]])" | grep -o -e '-.*' | tr _ - | sort -u
    expect: split("\n") - ($inputs.harmless | split(" ")) == []
    otherwise: |
      "The unit \($inputs.unit) gives it \(split("\n") - ($inputs.harmless | split(" ")) | join(", ")), so belay cannot tell how it would start. "
      + "Move that into its configuration file"
