runbook: common/check-backup
summary: Check that the user of a server cannot use a backup to read or change other files. Root would follow its links.
inputs:
  node: { type: node, help: the node with the data }
  unit: { type: string, pattern: '[\w.@-]+', help: the systemd unit of the server }
  to: { type: string, pattern: '/[\w/.@+-]+', help: the directory of backups }
  data: { type: string, default: "", pattern: '(/[\w/.@+-]+)?', help: "the directory of the data, if belay reads it as that user" }
  only: { type: string, default: ., pattern: '[\w.,]+', help: "the parts of the data to save, with commas" }

steps:
  closed:
    diagnose: The user of the server cannot replace a file in ${to}
    at: ${node}
    run: |
      user=$(systemctl show -P User ${unit}) && cd / || exit
      [ "$(id -u -- "$${user:-root}")" != 0 ] || exit 0
      for place in ${to} "$(realpath -m -- ${to})"; do
        first=yes
        for _ in $(seq 20); do
          if [ -d "$place" ]; then
            [ "$(stat -Lc %U -- "$place")" != "$user" ] && { ! runuser -u "$user" -- test -w "$place" || { [ -z "$first" ] && [ -k "$place" ]; }; } ||
              fail "the user $user can write in $place, and could make root overwrite any file through a link. Give it to root with the mode 0755, or choose another directory in the inventory"
            first=
          fi
          [ "$place" != / ] || break
          place=$(dirname -- "$place")
        done
      done

  readable:
    diagnose: That user can read all that the backup would hold
    when: $inputs.data != ""
    at: ${node}
    timeout: 10m
    run: |
      user=$(systemctl show -P User ${unit}) || exit
      [ -d ${data} ] || exit 0
      cd -- ${data} || exit                 # the server may delete a file meanwhile
      runuser -u "$${user:-root}" -- find -L $(echo ${only} | tr , ' ') -ignore_readdir_race -name lost+found -prune \
        -o \( -type d ! -executable -o ! -readable \( -type l -o -exec test -e {} \; \) \) -print -quit
    expect: . == ""
    otherwise: '"The user of the server cannot read \(.) in \($inputs.data), so belay does not put it into a backup. Move it away, or give it to that user"'
