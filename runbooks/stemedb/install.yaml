runbook: stemedb/install
summary: Install StemeDB's program, user, unit, directories and settings on a node, without starting it.
covers: [ST1]
inputs:
  node: { type: node, state: spare, help: the node that is prepared }
  without: { type: string, default: "", pattern: '[A-Za-z0-9_.-]*', help: "the member that this node replaces; the checks skip it" }
  also: { type: string, default: "", pattern: '[0-9A-Za-z.: -]*', help: "gossip addresses to use as seeds, in addition to those of the members" }
  rtt_limit: { type: int, default: 5, min: 1, help: "the limit for the round trip to a member (in milliseconds)" }
  room: { type: size, default: 50GB, help: how much free space the data disk needs }

steps:
  before:
    use: stemedb/preflight
    needs: []
    with: { node: "${node}", without: "${without}", rtt_limit: "${rtt_limit}", room: "${room}" }

  seeds:                                    # without the address of the member that it replaces
    diagnose: List the members' gossip addresses for the new node
    needs: []
    out:
      list: |
        [$before.members[] | select(.name != $inputs.without) | .gossip | values] + ($inputs.also | split(" "))
        - ["\($inputs.node.address):\($inputs.node.gossip_port)"]
    expect: '[$before.members[] | select(.name != $inputs.without) | .gossip | values] | length > 0'
    otherwise: '"No member shows its gossip address"'

  known:                                    # such a table may protect the server
    diagnose: The members have no settings that belay would leave out
    needs: []
    at: healthy
    empty: ok
    run: |
      all=$(toml) && printf '%s\n' "$all" | sed -E 's/=.*//; /^(cluster([.](enabled|node_id|(bind|rpc|swim)_addr|seeds))?|replication([.]factor)?)$/d' |
        awk '/^(cluster|replication)[.]/ || !/[.]/ || last == "" || index($0, last ".") != 1 { print last = $0 }'
    expect: split("\n") - ($inputs.node.may_differ | split(",")) == []
    otherwise: |
      "belay would write settings without its [\(split("\n") | join("], ["))]. To accept that, name them in may_differ in the inventory"

  programs:                                 # compares checksums: the document names no command that prints the version
    diagnose: Read the checksum of the members' program, and their unit
    needs: []
    at: healthy
    run: |
      sha256sum -- ${here.binary} || exit
      files=$(systemctl show --value -p FragmentPath -p DropInPaths -- ${here.service}) && private=$(find -L $files /dev/null ! -perm -o=r) || exit
      private=$private$(find -L $(dirname -- $files /dev/null) -maxdepth 0 ! -perm -o=x) || exit
      [ -n "$private" ] || systemctl cat -- ${here.service}
    out: { sum: '.[0:64]', unit: 'split("\n")[1:] | join("\n") + "\n"' }

  wanted:
    diagnose: The members that stay have the same program
    needs: [programs]
    expect: '[$steps.programs.nodes[] | select(.node != $inputs.without).sum] | unique | length == 1'
    otherwise: '"The members have different programs, so belay cannot tell which one to install. Finish their upgrade first"'
    out:
      sum: '[$steps.programs.nodes[] | select(.node != $inputs.without)][0].sum'
      unit: '[$steps.programs.nodes[] | select(.node != $inputs.without)][0].unit'

  variables:                                # they may hold what protects the server. A value may be a secret
    diagnose: List the variables of each unit, and its files of variables
    needs: []
    at: [healthy, "${node}"]
    run: |
      files=$(systemctl show -P EnvironmentFiles -- ${here.service}) && own=$(systemctl show -P Environment -- ${here.service}) || exit
      for file in $(printf '%s\n' "$files" | sed -n 's/ (ignore_errors=.*)//p'); do
        [ -s "$file" ] || continue
        echo "$file" && names=$(sed -nE 's/^\s*([A-Za-z_][A-Za-z0-9_]*)=.*/\1/p' -- "$file") || exit
        for name in $names; do echo "$file:$name"; done
      done
      printf '%s\n' "$own" | grep -oE '(^| )"?[A-Za-z_][A-Za-z0-9_]*=' | tr -d '" ='
    out: { names: split("\n") }

  lacking:                                  # a node without a unit gets that of a member, but not its files
    diagnose: Find those of the members that the node lacks
    needs: [variables]
    out:
      names: |
        [$steps.variables.nodes[] | select(.node | IN($inputs.without, $inputs.node.name) | not).names[]?] | unique
        | . - [$steps.variables.nodes[] | select(.node == $inputs.node.name).names[]?] | map(select(split(":") | any(IN($inputs.node.may_differ | split(",")[])) | not)) | join("\n")

  alike:
    diagnose: The node would run with the variables of the members
    needs: [lacking]
    at: ${node}
    run: |
      unit=$(systemctl show -P FragmentPath -- ${node.service}) || exit
      while read -r name; do
        case $unit,$name in *,) continue ;; ,/*:*) ! grep -qsE "^\s*$${name##*:}=" "$${name%:*}" || continue ;; ,/*) [ ! -s "$name" ] || continue ;; ,*) continue ;; esac
        fail "the members run with $name, and this node would not. Give it the same unit and files of variables, or name that in may_differ in the inventory"
      done
    stdin: "${steps.lacking.names}\n"

  present:
    diagnose: Check whether the node has the program and the unit
    needs: []
    at: ${node}
    run: |
      echo "sum=$(sha256sum -- ${node.binary} 2>/dev/null | cut -c 1-64)"
      echo "unit=$(systemctl show -P FragmentPath -- ${node.service})"
    parse: keys
    out: { sum: .sum, unit: .unit }

  public:                                   # the plan and the journal would show it
    diagnose: The node has a unit, or that of the members is not private
    needs: [wanted, present]
    expect: $steps.present.unit != "" or $steps.wanted.unit != "\n"
    otherwise: '"Only root may read a file of the unit of the members, so it may hold a secret. Copy the unit to \($inputs.node.name) yourself"'

  aside:
    act: Set the installed program aside, if there is one
    needs: [known, before, seeds, public, alike]
    when: $steps.present.sum != $steps.wanted.sum
    at: ${node}
    move-aside: { path: "${node.binary}", missing: ok }

  fetch:                                    # only extracts the program: a package's scripts would start an unconfigured server
    act: Fetch the program that the members run
    when: $steps.present.sum != $steps.wanted.sum
    at: ${node}
    run: |
      curl -fsSL --max-time 240 -o ${node.binary}.part ${node.release_url} || exit
      case ${node.release_url} in
        *.deb) dpkg-deb --fsys-tarfile ${node.binary}.part | tar -xO --wildcards '*/stemedb-api' >${node.binary}.new ;;
        *.tar.*|*.tgz) tar -xOf ${node.binary}.part --wildcards '*stemedb-api' >${node.binary}.new ;;
        *) cp -- ${node.binary}.part ${node.binary}.new ;;
      esac
    timeout: 5m
    idempotent: true
    rollback: { run: "rm -f -- ${node.binary}.part ${node.binary}.new" }

  place:
    act: Install the program if its checksum matches
    when: $steps.present.sum != $steps.wanted.sum
    at: ${node}
    run: |
      set -- $(sha256sum -- ${node.binary}.new)
      [ "$1" = ${steps.wanted.sum} ] || { echo "the download is not the program that the members run" >&2; exit 1; }
      chmod 755 -- ${node.binary}.new || exit
      mv -- ${node.binary}.new ${node.binary} || exit
      rm -- ${node.binary}.part
    rollback: { run: "rm -f -- ${node.binary}" }

  user: { use: common/add-user, with: { node: "${node}", user: "${node.user}" } }

  unit:
    act: Copy the members' unit
    when: $steps.present.unit == ""
    at: ${node}
    file: { path: "/etc/systemd/system/${node.service}.service", content: "${steps.wanted.unit}", mode: "0644" }

  directories:
    act: Create the directories for data and settings
    at: ${node}
    run: |
      open_directory "$(dirname -- ${node.config_file})" && own_directory ${node.user} ${node.data_dir}/wal && own_directory ${node.user} ${node.data_dir}/db
    idempotent: true
    rollback:                               # data left by a failed join would block the next one
      run: |
        set_aside .set-aside-${run.id} || exit
        rmdir -- ${node.data_dir}/db ${node.data_dir}/wal 2>/dev/null || true

  configure:
    act: Write its cluster settings
    at: ${node}
    file: { path: "${node.config_file}", template: cluster.toml, mode: "0644" }

  complete:                                 # replace-node starts it only after the old member is gone
    verify: The node has the files that its unit needs
    at: ${node}
    run: |
      unit=$(systemctl cat -- ${node.service}) || exit
      for file in $(printf '%s\n' "$unit" | sed -nE 's,^(EnvironmentFile|WorkingDirectory|ExecStart(Pre|Post)?)=[+!]?(/[^ %]+)( .*)?$,\3,p
        s,^Standard(Output|Error)=[a-z]+:(/[^%]*)/.*,\2,p; s,^(ReadWrite|ReadOnly|Inaccessible)Paths=([^%]*)$,\2,p'); do
        case $file in /*) [ -e "$file" ] || echo "$file" ;; esac
      done
      for other in $(printf '%s\n' "$unit" | sed -nE 's/^(Requires|Requisite|BindsTo)=([^%]*)$/\2/p'); do
        [ "$(systemctl show -P LoadState -- "$other")" = loaded ] || echo "the unit $other"
      done
      case $unit in *DynamicUser=[yt]*) exit 0 ;; esac
      user=$(systemctl show -P User -- ${node.service}) || exit
      ! id -- "$user" >/dev/null 2>&1 || for file in ${node.config_file} ${node.data_dir}/db ${node.data_dir}/wal; do
        runuser -u "$user" -- test -r "$file" || fail "the user $user cannot read $file. Check the modes of the directories above it"
      done
      for name in $(printf '%s\n' "$unit" | sed -n 's/^User=//p' | tail -n 1); do getent passwd "$name" >/dev/null || echo "the user $name"; done
      for name in $(printf '%s\n' "$unit" | sed -nE 's/^(Group|SupplementaryGroups)=//p'); do getent group "$name" >/dev/null || echo "the group $name"; done
    expect: . == ""
    otherwise: '"Its unit needs \(split("\n") | join(", ")). Copy that from a member first"'
