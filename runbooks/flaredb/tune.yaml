runbook: flaredb/tune
summary: Give all FlareDB stores the settings of a profile, one store after the other.
verb: tune
covers: [PT4, PT5, FD4]
inputs:
  profile:
    type: choice
    choices: [ingest, query, slow-disk, throttle]
    help: ingest (many writes), query (large reads), slow-disk (fewer, larger writes), throttle (compaction uses too much CPU)
  dedicated_disk: { type: bool, default: false, help: 'whether only FlareDB uses the disk: slow-disk then sets direct I/O' }
  memory_share: { type: percent, default: 70%, max: 95%, help: how much of a machine's memory the settings may ask for }
  latency: { type: int, default: 1000, min: 1, help: how many milliseconds a get may take afterwards }
  patience: { type: duration, default: 5m, help: how long each store may take to serve again }

steps:
  whole:
    diagnose: Every store is up
    expect: $cluster.healthy
    otherwise: '"A store is not up. See belay diagnose"'

  memory:                                   # 256 MiB × 6 and 4 GiB are more than small machines have
    diagnose: The settings fit into the memory of every store
    needs: []
    at: members
    run: rocksdb_memory flaredb ${here.settings}
    parse: keys
    expect: |                               # in MiB. The settings that the profile does not name stay
      ({ingest: {buffer: 256, buffers: 6}, query: {cache: 4096}, "slow-disk": {buffer: 128, cache: 512}}[$inputs.profile]) as $new
      | map_values(gsub("_"; "") | tonumber) as $old | def mib($name): ($old[$name] // 0) / 1048576;
      $new == null or (($new.cache // mib("block_cache_size")) + ($new.buffer // mib("write_buffer_size")) * ($new.buffers // $old.max_write_buffer_number // 4)) * 100
      <= mib("limit") * $inputs.memory_share
    otherwise: '"With the settings that stay, the profile needs more than \($inputs.memory_share) % of the \(.limit | tonumber / 1048576 | floor) MiB that the machine and MemoryMax allow. Choose another profile, or raise memory_share"'

  client:
    diagnose: Check whether belay can time a get with flaredb-client
    needs: []
    at: any(members)
    run: if time_get >/dev/null 2>&1; then echo works; else echo fails; fi
    out: { works: . == "works" }

  rolling:
    for: { store: members }
    needs: [whole, memory, client]
    steps:
      stop:
        act: Stop FlareDB on ${store}
        at: ${store}
        effect: { stop: "${store}" }
        service: { name: flaredb, state: stopped }

      # Keys are merged into [storage]: a second table of that name is invalid TOML.
      ingest:
        act: Configure more and larger write buffers
        when: $inputs.profile == "ingest"
        at: ${store}
        file:
          path: ${store.settings}
          format: toml
          set:
            storage.write_buffer_size: 268435456
            storage.max_write_buffer_number: 6
            storage.max_background_compactions: 4    # the defaults, which undo a throttle
            storage.max_background_flushes: 2

      query:
        act: Configure a larger cache and more open files
        when: $inputs.profile == "query"
        at: ${store}
        file:
          path: ${store.settings}
          format: toml
          set: { storage.block_cache_size: 4294967296, storage.max_open_files: 20000 }

      slow_disk:
        act: Configure larger buffers and a larger cache
        when: $inputs.profile == "slow-disk"
        at: ${store}
        file:
          path: ${store.settings}
          format: toml
          set:
            storage.write_buffer_size: 134217728
            storage.block_cache_size: 536870912

      direct:
        act: Enable direct I/O
        when: $inputs.profile == "slow-disk" and $inputs.dedicated_disk
        at: ${store}
        file: { path: "${store.settings}", format: toml, set: { storage.use_direct_io_for_flush_and_compaction: true } }

      throttle:
        act: Limit background compactions and flushes to half the default
        when: $inputs.profile == "throttle"
        at: ${store}
        file:
          path: ${store.settings}
          format: toml
          set: { storage.max_background_compactions: 2, storage.max_background_flushes: 1 }

      start: { use: flaredb/start-node, with: { node: "${store}", patience: "${patience}" } }

      quick:
        verify: A get finishes within the latency limit
        when: $steps.client.works
        at: ${store}
        run: time_get
        expect: tonumber <= $inputs.latency
        otherwise: '"A get took \(.) ms, and the limit is --set latency=\($inputs.latency)"'
        within: 30s
