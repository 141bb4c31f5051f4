import Model
extension LabRecord.Node {
  var clientURL: String { "http://\(address):2379" }
  var peerURL: String { "http://\(address):2380" }
}

extension LabRecord {
  /// In the form that Debian's unit reads from /etc/default/etcd. A machine also listens on etcdctl's default address.
  func etcdSettings(of node: Node, dataDirectory: String) -> String {
    let cluster = members.map { "\($0.name)=\($0.peerURL)" }.joined(separator: ",")
    return """
      ETCD_NAME=\(node.name)
      ETCD_DATA_DIR=\(dataDirectory)
      ETCD_LISTEN_CLIENT_URLS=\(node.clientURL)\(kind == .machines ? ",http://127.0.0.1:2379" : "")
      ETCD_ADVERTISE_CLIENT_URLS=\(node.clientURL)
      ETCD_LISTEN_PEER_URLS=\(node.peerURL)
      ETCD_INITIAL_ADVERTISE_PEER_URLS=\(node.peerURL)
      ETCD_INITIAL_CLUSTER=\(cluster)
      ETCD_INITIAL_CLUSTER_STATE=new
      ETCD_INITIAL_CLUSTER_TOKEN=belay-lab
      ETCD_HEARTBEAT_INTERVAL=100
      ETCD_ELECTION_TIMEOUT=1000

      """
  }
}
