runbook: common/install
summary: Install the programs that a node lacks, from an archive or a Debian package.
inputs:
  node: { type: node, help: the node that gets them }
  programs: { type: string, pattern: '\w[\w.-]*(,\w[\w.-]*)*', help: "their names, with commas" }
  archive: { type: string, pattern: '(/[^\n]+)?', help: a .tar.gz or .deb on this machine }

steps:
  lacks:
    diagnose: Find the missing programs
    at: ${node}
    run: |
      for name in $(echo ${programs} | tr , ' '); do
        command -v "$name" >/dev/null && continue
        [ ! -e "/usr/local/bin/$name" ] || { echo "/usr/local/bin/$name is in the way, or not in the PATH" >&2; exit 1; }
        printf %s, "$name"
      done
    out: { names: . }

  copy:
    act: Copy the archive there
    when: $steps.lacks.names != ""
    at: ${node}
    copy: { from: "${archive}", path: /var/tmp/belay-programs.archive, mode: "0600" }

  unpack:                                   # the scripts of a package do not run: they could start a server without settings
    act: Put the missing programs into /usr/local/bin
    when: $steps.lacks.names != ""
    at: ${node}
    # belay: allow text-may-run because the names are some of `programs`
    run: |
      archive=/var/tmp/belay-programs.archive tree=$(mktemp -d) || exit
      trap 'rm -rf -- "$tree" "$archive"' EXIT
      if [ "$(head -c 7 "$archive")" = '!<arch>' ]; then dpkg-deb -x "$archive" "$tree"; else tar -xf "$archive" -C "$tree"; fi || exit
      for name in $(echo ${steps.lacks.names} | tr , ' '); do
        found=$(find "$tree" -type f -perm -u+x -name "$name" ! -path '*/etc/*' | head -n 1)
        [ -n "$found" ] || { echo "the archive does not hold the program $name" >&2; exit 1; }
        install -T -m 0755 -- "$found" "/usr/local/bin/$name" || exit
      done
    rollback:
      run: for name in $(echo ${steps.lacks.names} | tr , ' '); do rm -f -- "/usr/local/bin/$name" || exit; done
