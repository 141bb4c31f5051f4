runbook: common/check-room
summary: Check that a node has room for copies of its data.
inputs:
  node: { type: node, help: the node with the data }
  data: { type: string, pattern: '/[\w/.@+-]+', help: the file or directory to copy }
  to: { type: string, pattern: '/[\w/.@+-]+', help: "where the copies go; it need not exist yet" }
  copies: { type: int, default: 1, min: 1, help: how many copies }
  reserve: { type: int, default: 0, min: 0, help: the bytes that the server needs beside them }
  if_mounted: { type: bool, default: false, help: "whether only a mount point needs a copy, as for move-aside" }

steps:
  free:
    diagnose: There is room for a copy of ${data}
    at: ${node}
    timeout: 10m
    run: |
      [ ${if_mounted} = false ] || mountpoint -q -- ${data} || { [ $? = 32 ] || [ ! -e ${data} ]; exit; }
      to=${to} copies=${copies} reserve=${reserve} bytes=$(du -sLB1 -- ${data} | head -n 1 | cut -f1 | tr -dc 0-9)
      [ -n "$bytes" ] || exit
      for level in $(seq 20); do [ -e "$to" ] || to=$(dirname -- "$to"); done
      free=$(df -B1 --output=avail -- "$to" | tail -n 1)
      [ $free -gt $((bytes * copies + reserve)) ] ||
        { echo "there is no room for a copy: it needs $((bytes * copies + reserve)) bytes, and $to has" $free >&2; exit 1; }
