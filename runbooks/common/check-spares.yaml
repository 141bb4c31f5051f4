runbook: common/check-spares
summary: Check that a recovery leaves out no member that the inventory still calls a spare. It may have the newest data.
inputs:
  left: { type: nodes, help: the nodes that go on }
  lost: { type: nodes, default: none, help: the nodes that are lost }

steps:
  disks:                                    # an empty mount point looks like lost data
    diagnose: Check whether a data disk is not mounted
    at: ["${left}", "${lost}", spares]
    unreachable: skip
    run: |
      list() { found=$("$@" 2>&1) || [ -z "$found" ] || { echo "$found" >&2; exit 1; }; echo "$found"; }   # both fail if they find nothing
      others=$(! type other_data_dirs >/dev/null 2>&1 || other_data_dirs) || exit
      places=$([ ! -e /etc/fstab ] || list findmnt --fstab --list --noheadings --output TARGET) || exit
      units=$(list systemctl list-unit-files --plain --no-legend --type mount --state enabled) || exit
      for unit in $(echo "$units" | cut -d ' ' -f 1); do places=$(echo "$places" && systemctl show -P Where -- "$unit") || exit; done
      for data in ${here.data_dir} $others; do
        data=$(realpath -m -- "$data")/ || exit
        echo "$places" | while read -r place; do
          case $data in "$place"/*) ;; *) case $place in "$data"*) ;; *) continue ;; esac ;; esac
          [ -z "$place" ] || mountpoint -q -- "$place" || echo "$place"
        done
      done
    out: { missing: . }

  mounted:
    diagnose: Every data disk is mounted
    expect: '[$steps.disks.nodes[]? | select(.missing != "")] == []'
    otherwise: |
      [$steps.disks.nodes[] | select(.missing != "") | "\(.missing) is not mounted on \(.node)"] | join("; ")
      + ". It may hold the newest data: mount it. If that disk is lost, take it out of /etc/fstab"

  spares:                                   # `is_member` of system.yaml prints yes or no
    diagnose: Check whether a spare has the data of a member
    at: spares
    empty: ok
    unreachable: skip
    run: is_member
    out: { member: '{yes: true, no: false}[.]' }

  named:
    diagnose: You named each such node
    expect: '[$steps.spares.nodes[]? | select(.member == true).node] - [$inputs.left[].name, $inputs.lost[]?.name] == []'
    otherwise: |
      "\([$steps.spares.nodes[] | select(.member == true).node] - [$inputs.left[].name, $inputs.lost[]?.name] | join(", ")) has the data of a member, "
      + "although the inventory calls it a spare. Name it too. If it is no member, move its data away"

  all:
    diagnose: List the spares
    at: controller
    each: { spare: spares }
    empty: ok
    run: 'true'
    out: { name: $each.name }

  known:
    diagnose: No spare is left unchecked
    expect: |
      [$steps.all.nodes[]?.name] - [$steps.spares.nodes[]? | select(.member != null).node | select(IN($steps.disks.nodes[]?.node))]
      - [$inputs.left[].name, $inputs.lost[]?.name] == []
    otherwise: |
      [$steps.all.nodes[]?.name] - [$steps.spares.nodes[]? | select(.member != null).node | select(IN($steps.disks.nodes[]?.node))]
      - [$inputs.left[].name, $inputs.lost[]?.name]
      | "belay could not check whether \(join(", ")) is a member by now. Name it as lost. If it has never joined, take it out of the inventory"
