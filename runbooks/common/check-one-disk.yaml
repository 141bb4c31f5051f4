runbook: common/check-one-disk
summary: Check that a server could start from a copy of its data directory. The copy would share the data behind a link.
inputs:
  node: { type: node, help: the node with the data }

steps:
  parts:
    diagnose: No part of the data is on another disk, or behind a link
    at: ${node}
    run: |
      [ -d ${node.data_dir} ] || exit 0
      find -H ${node.data_dir} -mindepth 1 -xtype d '(' -type l -o -exec mountpoint -q {} ';' ')' -print -quit
    expect: . == ""
    otherwise: '"\(.) is a link or a mount point, so belay cannot set the data aside as a whole. Stop the server, and move that part into its directory"'
    timeout: 5m
