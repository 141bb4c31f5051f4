runbook: chainfire/check-archive
summary: A part of split-brain. Check that stopped members still have the data that this run has archived.
inputs:
  nodes: { type: nodes, help: the members }

steps:
  same:                                     # `tar -d` misses added files
    verify: The data on ${nodes} is that of the archive
    at: ${nodes}
    timeout: 1h
    run: |
      file=${here.backups}/split-brain-${run.id}.tar
      archived=$(tar -tf "$file") && present=$(tar -C ${here.data_dir} -cvf /dev/null .) || fail "belay could not compare its data with $file"
      [ "$(echo "$archived" | sort)" = "$(echo "$present" | sort)" ] && tar -C ${here.data_dir} -df "$file" >&2 ||
        fail "its data has changed since it was archived. Check its disk, and make a new plan"
    within: 1s
