runbook: stemedb/install
summary: Prepare a node for a StemeDB cluster with program, user, unit, directories and settings, and do not start it.
covers: [ST1]
inputs:
  node: { type: node, state: spare, help: the node that is prepared }
  without: { type: string, default: "", pattern: '[A-Za-z0-9_.-]*', help: "a member that is not asked, since this node replaces it" }
  also: { type: string, default: "", pattern: '[0-9A-Za-z.: -]*', help: "gossip addresses, besides those of the members, that it finds the others at" }
  rtt_limit: { type: int, default: 5, min: 1, help: "how many milliseconds a packet may take to a member and back" }
  room: { type: size, default: 50GB, help: how much room the disk of the data needs }

steps:
  before:
    use: stemedb/preflight
    needs: []
    with: { node: "${node}", without: "${without}", rtt_limit: "${rtt_limit}", room: "${room}" }

  seeds:                                    # without the address of the member that it replaces
    diagnose: Gossip addresses of the members, for the new one
    needs: []
    out:
      list: |
        [$before.members[] | select(.name != $inputs.without) | .gossip | values] + ($inputs.also | split(" "))
        - ["\($inputs.node.address):\($inputs.node.gossip_port)"]
    expect: '[$before.members[] | select(.name != $inputs.without) | .gossip | values] | length > 0'

  wanted:                                   # the same bytes, not the newest; the document names no way to ask for a version
    diagnose: Which program and which unit the members run
    needs: []
    at: any(members)
    run: |
      sha256sum -- ${here.binary} || exit
      systemctl cat -- ${here.service}
    out: { sum: '.[0:64]', unit: 'split("\n")[1:] | join("\n") + "\n"' }

  present:
    diagnose: What is there already
    needs: []
    at: ${node}
    run: |
      echo "sum=$(sha256sum -- ${node.binary} 2>/dev/null | cut -c 1-64)"
      echo "unit=$(systemctl show -P FragmentPath -- ${node.service})"
    parse: keys
    out: { sum: .sum, unit: .unit }

  aside:
    act: Put another version aside
    needs: [before, seeds, wanted, present]
    when: $steps.present.sum != $steps.wanted.sum
    at: ${node}
    move-aside: { path: "${node.binary}", missing: ok }

  fetch:                                    # of a package only the program: its scripts would start a server without settings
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
    act: Put it in place, if it is the very same
    when: $steps.present.sum != $steps.wanted.sum
    at: ${node}
    run: |
      set -- $(sha256sum -- ${node.binary}.new)
      [ "$1" = ${steps.wanted.sum} ] || { echo "what was fetched is not what the members run" >&2; exit 1; }
      chmod 755 -- ${node.binary}.new || exit
      mv -- ${node.binary}.new ${node.binary} || exit
      rm -- ${node.binary}.part
    rollback: { run: "rm -f -- ${node.binary}" }

  user: { use: common/add-user, with: { node: "${node}", user: "${node.user}" } }

  unit:
    act: Take over the unit of the members
    when: $steps.present.unit == ""
    at: ${node}
    file: { path: "/etc/systemd/system/${node.service}.service", content: "${steps.wanted.unit}", mode: "0644" }

  directories:
    act: Make the directories of the data and the settings
    at: ${node}
    run: |
      mkdir -p -- "$(dirname -- ${node.config_file})" ${node.data_dir}/wal ${node.data_dir}/db || exit
      chown -- ${node.user}: ${node.data_dir}/wal ${node.data_dir}/db
    idempotent: true
    rollback:                               # what a failed join has left there would keep the next one from joining
      run: |
        for directory in ${node.data_dir}/db ${node.data_dir}/wal; do
          [ ! -e "$directory" ] || mv -- "$directory" "$directory.set-aside-"${run.id}
        done

  configure:
    act: Write its cluster settings
    at: ${node}
    file: { path: "${node.config_file}", template: cluster.toml, mode: "0644" }

  boot:                                     # its undo comes after that of the join: out of the cluster first, then off
    act: Have StemeDB start at every boot
    at: ${node}
    run: systemctl enable --quiet ${node.service}
    rollback:
      effect: { stop: "${node}" }
      run: |                                # a crashed unit stays `failed`
        systemctl disable --quiet --now ${node.service} || exit
        systemctl reset-failed ${node.service} 2>/dev/null || true
