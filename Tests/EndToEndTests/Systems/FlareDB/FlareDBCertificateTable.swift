/// FlareDB's runbooks for certificates. {same} has new certificates from the current CA, {new} from another CA, with
/// a bundle of both CAs; {expiring} expire within a day; in {swapped} each store has another store's.
extension FlareDBTable {
  static let certificates: [Procedure] = [
    Procedure(
      runbook: "flaredb/cert-permissions",
      command: ["run", "flaredb/cert-permissions", "--set", "patience=5s"],
      prepare: [.run("chmod 644 /etc/centra-cloud/certs/flaredb-node-2.key", on: "n2")],
      rollback: .rehearsed("rolling.n3.restart.start"),
      faults: [
        ProcedureFault(
          what: "the user that FlareDB runs as is gone",
          trouble: [
            .run("sed -i.kept /^flaredb/d /etc/passwd", on: "n1", cure: "mv /etc/passwd.kept /etc/passwd")
          ], exit: 4,
          says: ["the user flaredb cannot read"], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "the store does not start with these modes",
          trouble: [.run("systemctl restart flaredb", on: "n2")], more: ["--set", "patience=1m"], exit: 0,
          says: ["failed.n2.start", "every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "flaredb/install",
      command: ["run", "flaredb/install", "--set", "node=n4", "--set", "certs={same}"],
      rollback: .rehearsed("pair.owner"),
      faults: [
        ProcedureFault(
          what: "wrong CA: PD does not trust it", more: ["--set", "certs={new}"], exit: 5,
          says: ["FAILED sound @n4"])
      ]),
    Procedure(
      runbook: "flaredb/rotate-certs",
      command: ["rotate-certs", "--set", "certs={new}", "--set", "authority=new", "--set", "patience=8s"],
      rollback: .rehearsed("trust_both.start_pd"),
      faults: [
        ProcedureFault(
          what: "a late failure: the store beside PD starts before PD's file is back",
          more: ["--rehearse-failure", "certificates.stores.n3.start.start:after"], exit: 6,
          says: ["n1 has started with the file of", "Restart it"]),
        ProcedureFault(
          what: "wrong CA: the stores do not trust it", more: ["--set", "authority=same"], exit: 4,
          says: ["n1: ", "install its CA first"],
          calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "missing SAN: a certificate does not name the address", more: ["--set", "certs={swapped}"],
          exit: 4,
          says: ["flaredb-node-1.crt is not for"]),
        ProcedureFault(
          what: "expired within a day", more: ["--set", "certs={expiring}"], exit: 4,
          says: ["refused, nothing was changed"]),
      ]),
    Procedure(
      runbook: "flaredb/trust",
      command: ["run", "flaredb/trust", "--set", "authorities={new}/ca-bundle.crt", "--set", "patience=8s"],
      rollback: .rehearsed("start_pd"),
      faults: [
        ProcedureFault(
          what: "a late failure: the store beside PD starts before PD's file is back",
          more: ["--rehearse-failure", "stores.n3.start.start:after"], exit: 6,
          says: ["n1 has started with the file of", "Restart it"]),
        ProcedureFault(
          what: "a store does not return to the restarted PD, which still lists it as Up",
          trouble: [.standIn("mute n3")], once: "Start PD again", exit: 6,
          says: ["A store has not returned to PD"], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "wrong CA: it did not sign the certificates in use",
          more: ["--set", "authorities={new}/ca.crt"],
          exit: 4, says: ["n1: ", "verification failed"], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "the file holds no certificate", more: ["--set", "authorities={new}/flaredb-node-1.key"],
          exit: 4,
          says: ["refused, nothing was changed"]),
        ProcedureFault(
          what: "certificates of a CA that no store trusts yet",
          command: ["run", "flaredb/trust", "--set", "certs={new}"],
          exit: 4, says: ["n1: ", "install its CA first"], calls: ["flaredb-server": 0]),
      ]),
    Procedure(
      runbook: "flaredb/reissue-certs",
      command: [
        "run", "flaredb/reissue-certs", "--set", "stores=n1,n2,n3", "--set", "certs={same}", "--set",
        "patience=8s",
      ],
      prepare: ["n1", "n2", "n3"].map { node in
        .run(
          "cp /srv/standin/made/new/flaredb-node-\(node.dropFirst()).* /etc/centra-cloud/certs/ && systemctl restart flaredb && sleep 3",
          on: node)
      },
      rollback: .shown(by: "a failure in a cluster that worked before"),
      faults: [
        ProcedureFault(
          what: "the operator says no", more: ["--deny", "outage"], exit: 4, says: ["outage"],
          calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "missing SAN: a certificate does not name the address",
          more: ["--approve", "outage", "--set", "certs={swapped}"], exit: 4,
          says: ["flaredb-node-1.crt is not for"]),
        ProcedureFault(
          what: "a failure once every store has started again",
          more: ["--approve", "outage", "--rehearse-failure", "stores.n3.start:after"], exit: 7,
          says: ["a failure was rehearsed"], unchanged: false),
      ]),
    Procedure(
      runbook: "flaredb/reissue-certs",
      command: [
        "run", "flaredb/reissue-certs", "--set", "stores=n2", "--set", "certs={new}", "--approve", "outage",
      ],
      rollback: .shown(by: "a failure in a cluster that worked before"),
      faults: [
        ProcedureFault(
          what: "the other stores do not trust the new CA", exit: 4,
          says: ["name n1 in stores too, or make the certificates with the CA in use"],
          calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "a failure in a cluster that worked before",
          command: [
            "run", "flaredb/reissue-certs", "--set", "stores=n2", "--set", "certs={same}", "--approve",
            "outage",
            "--rehearse-failure", "stores.n2.start:after",
          ], exit: 5, says: ["a failure was rehearsed"]),
      ]),
  ]
}
