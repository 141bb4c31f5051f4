runbook: common/fetch-package
summary: Download a new version of a Debian package on the members, and the installed one for a rollback.
inputs:
  package: { type: string, pattern: '[a-z0-9][a-z0-9+.-]+', help: the package; others from the same source are upgraded with it }
  version: { type: string, pattern: '[0-9][A-Za-z0-9.+:~-]*', help: the version as apt names it }
  series: { type: int, default: 2, min: 0, max: 4, help: how many leading parts of the version must be equal for the data to be compatible }
  irreversible: { type: bool, default: false, help: whether to allow an upgrade to another series }
  skip: { type: nodes, default: none, help: members that are left out }

steps:
  offered:
    diagnose: apt offers ${package} ${version}; if not, run `apt-get update` on the members
    at: members - ${skip}
    run: apt-cache madison ${package}
    parse: { lines: '^[^|]*\| *(?<version>\S+) ' }
    expect: any(.version == $inputs.version)
    otherwise: '"apt does not offer \($inputs.package) \($inputs.version): run `apt-get update` on the members"'

  series:
    diagnose: The installed version is of the same series, or is older and you gave `--set irreversible=true`
    at: members - ${skip}
    run: dpkg-query -Wf '$${Version}' ${package}
    expect: |
      [., $inputs.version] | map(split(":")[-1] | gsub("[^0-9]+"; " ") | split(" ")[:$inputs.series] | map(tonumber))
      | .[0] == .[1] or (.[0] < .[1] and $inputs.irreversible)
    otherwise: '"\($inputs.version) is of another series than the installed \(.). belay allows only a newer one, with `--set irreversible=true`"'

  used:                                     # a server from /usr/local would start again with its old version
    diagnose: A running server uses ${package}
    at: members - ${skip}
    run: |
      source=$(dpkg-query -Wf '$${source:Package}' ${package}) && all=$(dpkg-query -Wf '$${source:Package} $${db:Status-Status} $${Package}\n') || exit
      files=$(dpkg -L $(echo "$all" | awk -v source="$source" '$1 == source && $2 == "installed" { print $3 }')) || exit
      files=$(echo "$files" | grep '^/' | grep -v '^/etc/' | tr '\n' '\0' | xargs -0 sh -c 'find -L "$@" -maxdepth 0 -type f -exec realpath {} +' sh 2>/dev/null)
      # A client may come from the same source, but it listens at no port.
      servers=$({ cat /proc/net/tcp /proc/net/tcp6; find /proc/[0-9]*/fd -lname 'socket:*' -printf '%l %h\n'; } 2>/dev/null |
        awk '$4 == "0A" { listens["socket:[" $10 "]"] } $1 in listens { sub(/\/fd$/, "", $2); print $2 }' | sort -u)
      open=$(for one in $servers; do awk '{ print $6 }' "$one/maps"; find "$one/fd" -type l -printf '%l\n'; tr '\0' '\n' < "$one/cmdline"; done 2>/dev/null)
      # RabbitMQ keeps no file of its package open. Only its unit names one.
      units=$(for one in $servers; do grep -osE '[^/]+[.]service$' "$one/cgroup"; done | sort -u)
      started=$(systemctl show -P ExecStart $units | sed -n 's/^{ path=\([^ ]*\) .*/\1/p' | xargs -r realpath -m)
      printf '%s\n' "$files" - "$open" "$started" | awk '$0 == "-" { open = 1 } !open { own[$0] } open && /^\// && ($1 in own) { found = 1 } END { exit !found }' ||
        { echo "no running server uses a file of" ${package}", so an upgrade of it would change nothing" >&2; exit 1; }

  unchanged:                                # dpkg keeps a change only in a file of settings, marked with c
    diagnose: The installation will overwrite no change that somebody has made
    at: members - ${skip}
    run: |
      source=$(dpkg-query -Wf '$${source:Package}' ${package}) && all=$(dpkg-query -Wf '$${source:Package} $${db:Status-Status} $${Package}\n') || exit
      found=$(dpkg --verify $(echo "$all" | awk -v source="$source" '$1 == source && $2 == "installed" { print $3 }')) || [ -n "$found" ] || exit
      echo "$found" | awk '$1 ~ /^..5/ && $2 != "c" { print $2 }'
    timeout: 5m
    expect: . == ""
    otherwise: '"The upgrade would undo a change in \(split("\n")[:3] | join(", ")). Move that change to /etc, for a unit with systemctl edit, and restore the file"'

  loaded:                                   # the checks of the next start see only what systemd has loaded
    diagnose: The installation will load no forgotten change of a systemd unit
    at: members - ${skip}
    run: |
      units=$(systemctl list-units --type=service --state=running --plain --no-legend) || exit
      for unit in $(printf '%s\n' "$units" | cut -d ' ' -f 1); do
        loaded=$(systemctl show -p DropInPaths -p NeedDaemonReload -- "$unit") || exit
        case $loaded in *Reload=yes*) echo "$unit"; continue ;; esac
        for file in /etc/systemd/system/"$unit".d/*.conf; do
          case $loaded in *"$file"*) ;; *) [ ! -e "$file" ] || echo "$file" ;; esac
        done
      done
    expect: . == ""
    otherwise: '"systemd has not loaded a change of \(split("\n") | join(", ")). Read it, and run systemctl daemon-reload there"'

  directory:
    act: Make a directory for the packages
    at: members - ${skip}
    run: mkdir -p /var/cache/belay/${run.id} && echo ${version} > /var/cache/belay/${run.id}/version
    idempotent: true
    # belay: allow rm-of-reference because the name is the ID of this run
    rollback: |
      [ ! -e /var/cache/belay/${run.id}/changed ] || { echo "the rollback still needs the old packages" >&2; exit 1; }
      rm -rf -- /var/cache/belay/${run.id}

  download:
    act: Download the new packages and the installed ones
    at: members - ${skip}
    run: |
      cd /var/cache/belay/${run.id} || exit
      list() { dpkg-query -Wf '$${Package} $${db:Status-Status} $${source:Package} $${Version} \n' "$@"; }
      list | grep -F -- " $(list ${package} | cut -d ' ' -f 2-)" > old || exit
      while read -r name rest; do echo "$name=$(cat version)"; done < old > new
      apt-get install -qq --download-only --only-upgrade --no-remove --allow-downgrades $(cat new) || exit
      [ ${irreversible} = false ] || exit 0
      while read -r name state source now; do
        cp -- /var/cache/apt/archives/"$name"_"$(echo "$now" | sed 's/:/%3a/')"_*.deb . 2>/dev/null ||
          apt-get download -qq "$name=$now" ||
          { echo "a rollback needs $name $now: put its file into /var/cache/apt/archives" >&2; exit 1; }
      done < old
    timeout: 15m
    idempotent: true
    rollback: { covered-by: directory }
