extension [Trouble] {
  /// n3 leads a cluster of its own, and says so.
  static let twoLeaders: [Trouble] = [
    .standIn("own-cluster", on: "n3"),
    .run(
      "timeout 20 sh -c 'until chainfire-client --endpoint http://127.0.0.1:2379 status | grep -qx \"leader: 3\"; do sleep 0.2; done'",
      on: "n3"),
  ]
}

extension Trouble {
  /// Settings of node 4, in inline tables.
  static func settings(on node: String, bootstrap: Bool) -> Trouble {
    run(
      """
      mkdir -p /etc/centra-cloud && cat >/etc/centra-cloud/chainfire.toml <<'END'
      node = { id = 4, name = "chainfire-node-4" }
      network = { api_addr = "0.0.0.0:2379", raft_addr = "0.0.0.0:2380", gossip_addr = "0.0.0.0:2381" }
      storage = { data_dir = "/var/lib/chainfire" }
      raft = { role = "voter" }

      [cluster]
      id = 1
      bootstrap = \(bootstrap)
      END
      """, on: node)
  }

  /// The directory of the data is a mount point, which cannot be renamed.
  static func ownDisk(_ node: String, for system: String = "chainfire") -> Trouble {
    run(
      "mount --bind /var/lib/\(system) /var/lib/\(system)", on: node, cure: "umount -l /var/lib/\(system)")
  }

  /// The file system of the data is really full, down to the last block.
  static func fullDisk(_ node: String) -> Trouble {
    run(
      """
      systemctl stop chainfire && mkdir /run/kept && cp -a /var/lib/chainfire /var/lib/belay /run/kept/ &&
      mount -t tmpfs -o size=1m tmpfs /var/lib && cp -a /run/kept/. /var/lib/ && systemctl start chainfire
      dd if=/dev/zero of=/var/lib/filler bs=4k 2>/dev/null; df /var/lib | grep -q 100%
      """, on: node,
      cure: "systemctl stop chainfire; umount /var/lib; rm -r /run/kept; systemctl start chainfire")
  }
}
