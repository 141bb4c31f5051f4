runbook: chainfire/tune
summary: Set a performance profile and restart the members one at a time. Compare the write latency before and after.
verb: tune
covers: [PT1, PT2, PT3, CF11]
inputs:
  profile:
    type: choice
    choices: [write, read, latency, disk, cpu]
    help: write, read or latency to suit the workload; disk or cpu to relieve a bottleneck
  patience: { type: duration, default: 2m, help: how long each member may take to serve again }
  worse: { type: percent, default: 150%, max: 1000%, help: the highest write latency allowed afterwards (as a percentage of the latency before) }
  over: { type: duration, default: 10s, max: 5m, help: how long writes are measured before and after }
  memory_share: { type: percent, default: 50%, max: 95%, help: how much of a machine's memory the profile may take }
  dedicated: { type: bool, default: false, help: "whether the data has a disk of its own, for direct I/O in the profile `disk`" }

# Keys are merged into the existing tables: a second [storage] or [raft] is invalid TOML. The documents name two tick
# intervals: `latency` sets 50 ms and `cpu` sets 200 ms. The plan shows the old and the new value.
steps:
  whole:
    diagnose: Every member is healthy
    needs: []
    expect: $before.healthy
    otherwise: '"A member is not healthy. See belay diagnose"'

  memory:
    diagnose: Every member has enough memory for the profile
    needs: []
    at: members
    run: rocksdb_memory ${here.unit} ${here.config}
    parse: keys
    expect: |                               # in MiB. The settings that the profile does not name stay
      ({write: {buffer: 128, buffers: 4, cache: 1024}, read: {cache: 2048}, disk: {buffer: 128, cache: 512}}[$inputs.profile]) as $new
      | map_values(gsub("_"; "") | tonumber) as $old | def mib($name): ($old[$name] // 0) / 1048576;
      $new == null or (($new.cache // mib("block_cache_size")) + ($new.buffer // mib("write_buffer_size")) * ($new.buffers // $old.max_write_buffer_number // 1)) * 100
      <= mib("limit") * $inputs.memory_share
    otherwise: '"With the settings that stay, the profile needs more than \($inputs.memory_share) % of the \(.limit | tonumber / 1048576 | floor) MiB that the machine and MemoryMax allow. Choose another profile, or raise memory_share"'

  before:
    needs: []
    use: chainfire/write-latency
    with: { over: "${over}" }
    out: { p99: $steps.sample.p99 }

  rolling:
    needs: [whole, memory, before]
    for: { member: members }
    steps:
      lead: { use: chainfire/step-down, with: { node: "${member}" } }

      write:
        act: Tune for many writes
        when: $inputs.profile == "write"
        at: ${member}
        file:
          path: ${member.config}
          format: toml
          set: { storage.write_buffer_size: 134217728, storage.max_write_buffer_number: 4, storage.block_cache_size: 1073741824, storage.level0_file_num_compaction_trigger: 8 }

      read:
        act: Tune for many reads
        when: $inputs.profile == "read"
        at: ${member}
        file:
          path: ${member.config}
          format: toml
          set: { storage.block_cache_size: 2147483648, storage.bloom_filter_bits_per_key: 10, storage.max_open_files: 10000 }

      latency:
        act: Tune for low latency
        when: $inputs.profile == "latency"
        at: ${member}
        file:
          path: ${member.config}
          format: toml
          set: { raft.tick_interval_ms: 50, storage.use_direct_io_for_flush_and_compaction: true }

      disk:
        act: Tune for a slow disk
        when: $inputs.profile == "disk"
        at: ${member}
        file:
          path: ${member.config}
          format: toml
          set: { storage.write_buffer_size: 134217728, storage.block_cache_size: 536870912 }

      cpu:
        act: Tune for an overloaded CPU
        when: $inputs.profile == "cpu"
        at: ${member}
        file:
          path: ${member.config}
          format: toml
          set: { raft.tick_interval_ms: 200 }

      direct:                               # the documents advise this for a dedicated data disk
        act: Enable direct I/O
        when: $inputs.profile == "disk" and $inputs.dedicated
        at: ${member}
        file: { path: "${member.config}", format: toml, set: { storage.use_direct_io_for_flush_and_compaction: true } }

      restart: { use: chainfire/restart-node, with: { node: "${member}", patience: "${patience}" } }

  after:
    use: chainfire/write-latency
    with: { over: "${over}" }
    out: { p99: $steps.sample.p99 }

  compared:
    verify: Writes are not much slower than before
    expect: >-
      $steps.before.p99 == null or $steps.after.p99 == null
      or $steps.after.p99 <= $steps.before.p99 * $inputs.worse / 100
    otherwise: |
      "The p99 of writes has risen from \($steps.before.p99) to \($steps.after.p99), which is more than --set worse=\($inputs.worse) percent of it"
