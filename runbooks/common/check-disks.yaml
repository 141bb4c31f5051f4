runbook: common/check-disks
summary: Check that the disks for the data are mounted. A later mount would hide what the database has written.
inputs:
  node: { type: node, help: the node that joins or starts }
  served: { type: bool, default: false, help: whether it was a healthy member before this run }

steps:
  mounted:
    diagnose: Each data disk of ${node} is mounted
    when: ($inputs.served | not) and ($inputs.node | .pod | IN(null, ""))
    at: ${node}
    unreachable: skip
    run: |
      list() { found=$("$@" 2>&1) || [ -z "$found" ] || { echo "$found" >&2; exit 1; }; echo "$found"; }   # both fail if they find nothing
      others=$(! type other_data_dirs >/dev/null 2>&1 || other_data_dirs) || exit
      places=$([ ! -e /etc/fstab ] || list findmnt --fstab --list --noheadings --output TARGET) || exit
      units=$([ ! -d /run/systemd/system ] || list systemctl list-unit-files --plain --no-legend --type mount) || exit
      # A service can start a mount unit that is not enabled. Generated units come from /etc/fstab.
      units=$(echo "$units" | awk '$2 !~ /^(masked|generated|transient)/ { print $1 }')
      [ -z "$units" ] || places=$(echo "$places" && systemctl show -P Where -- $units) || exit
      for data in ${here.data_dir} $others; do
        data=$(realpath -m -- "$data")/ || exit
        echo "$places" | while read -r place; do
          case $data in "$place"/*) ;; *) case $place in "$data"*) ;; *) continue ;; esac ;; esac
          [ -z "$place" ] || mountpoint -q -- "$place" || echo "$place"
        done
      done
    expect: . == ""
    otherwise: '"\(split("\n") | join(", ")) is not mounted on \($here.name). It may hold data: mount it. If that disk is lost, take it out of /etc/fstab, or mask its mount unit"'
