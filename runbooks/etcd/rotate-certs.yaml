runbook: etcd/rotate-certs
summary: Give every member a new certificate from the same authority, one after the other.
inputs:
  certs: { type: string, pattern: '/[\w./-]+', help: a directory on this machine with NODE.crt and NODE.key for each member }
  path: { type: string, default: /etc/etcd/pki/server, pattern: '/[\w./-]+', help: "the files on the members, without .crt and .key" }
  drop_names: { type: string, default: "", help: "names and addresses that the new certificates may lack, with commas" }
  new_authority: { type: bool, default: false, help: "accept another authority of the members' CA file, because all clients trust it too" }

steps:
  pairs:
    diagnose: Each certificate matches its key, and is valid for a week or more
    at: controller
    each: { peer: members }
    run: |
      openssl x509 -noout -in ${certs}/${peer.name}.crt || exit
      ! grep -q 'PRIVATE KEY-----' ${certs}/${peer.name}.crt || { echo ${peer.name}.crt "also contains a private key. Take it out: all users may read a certificate" >&2; exit 1; }
      for line in $(grep -n 'BEGIN CERTIFICATE' ${certs}/${peer.name}.crt | cut -d : -f 1); do
        tail -n +"$line" ${certs}/${peer.name}.crt | openssl x509 -noout -checkend 604800 >&2 || exit
      done
      [ "$(openssl x509 -noout -pubkey -in ${certs}/${peer.name}.crt)" = "$(openssl pkey -pubout -in ${certs}/${peer.name}.key)" ] ||
        { echo "the key belongs to another certificate" >&2; exit 1; }

  used:
    diagnose: etcd uses ${path}.crt and its key
    at: members
    run: |
      all=$(settings) || exit
      one_per_line "$all" | grep -v '^ *#' | grep -F -- ${path}.crt || fail "etcd does not use" ${path}.crt "there. Name its files with --set path=PATH"
      [ -f ${path}.key ] && one_per_line "$all" | grep -v '^ *#' | grep -qF -- ${path}.key ||
        fail "etcd does not use" ${path}.key "there, and belay can replace only a key of that name. Rename it in etcd's settings"
    out:
      for_peers: test("(?i)peer") or (test("(?i)(etcd_|--)cert.file") | not)   # in a YAML file, the line does not tell
      for_servers: split("\n") | any(test("(?i)client.cert.file") | not)

  before:                                   # the HTTP API of etcd logs in to its own server with this certificate
    diagnose: Read what the old certificates serve for
    at: members
    run: openssl x509 -noout -purpose -in ${path}.crt
    out: { for_clients: 'contains("SSL client : Yes")' }

  gateway:
    diagnose: Read which members serve the HTTP API
    at: members
    run: serves_http
    out: { serves: . == "yes" }

  purposes:                                 # a follower only answers its leader, so a restart does not show this
    diagnose: Each certificate serves for both ends of a connection between members
    at: controller
    each: { peer: members }
    run: |
      openssl x509 -noout -purpose -in ${certs}/${peer.name}.crt || exit
      for line in $(grep -n 'BEGIN CERTIFICATE' ${certs}/${peer.name}.crt | sed '1d; s/:.*//'); do
        tail -n +"$line" ${certs}/${peer.name}.crt | openssl x509 -noout -purpose | sed -n 's/^SSL .* CA :/chain: &/p'
      done
    expect: |
      def serves($side): contains("SSL \($side) : Yes") and (contains("chain: SSL \($side) CA : No") | not);
      serves("server") and (serves("client") or ([$steps.used.nodes[].for_peers, $steps.before.nodes[].for_clients] | any | not))
    otherwise: '"Each certificate in \($each.name).crt needs the extended key usages serverAuth and clientAuth. Otherwise the members could not elect a leader, or serve clients over HTTP"'

  names:
    for: { peer: members }
    steps:
      one: { use: common/check-names, with: { node: "${peer}", old: "${path}.crt", new: "${certs}/${peer.name}.crt", drop: "${drop_names}", login: true } }
      new:
        diagnose: Read the new certificate of ${peer}
        at: controller
        run: sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' ${certs}/${peer.name}.crt
        out: { chain: . }
      authority:                            # the members may also trust the authority of their clients, which no client does
        diagnose: Clients that accept the old one will accept it
        at: ${peer}
        run: |
          new=$(cat) && ca=$(authority_of ${path}.crt) && old=$(cat ${path}.crt) && known=$(cat "$ca") && lines=$(grep -n 'BEGIN CERTIFICATE' "$ca") || exit
          signs() {                         # CHAIN, [MORE of it]: whether it leads to a root at `line`
            tail -n +"$line" "$ca" | openssl x509 | { printf '%s\n' "$1" "$2" | { echo "$1" |
              openssl verify -no_check_time -trusted /dev/fd/3 -untrusted /dev/fd/4 >/dev/null 2>&1; } 4<&0; } 3<&0
          }
          issues() { tail -n +"$line" "$ca" | openssl x509 | { echo "$1" | openssl verify -no_check_time -partial_chain -trusted /dev/fd/3 >/dev/null 2>&1; } 3<&0; }
          has_root= same_root=${new_authority} same_issuer=${new_authority} is_whole= was_whole=
          for line in $(echo "$lines" | cut -d : -f 1); do
            if signs "$new" "$known"; then has_root=1; ! signs "$old" "$known" || same_root=true; fi
            ! signs "$new" || is_whole=1
            ! signs "$old" || was_whole=1
            ! issues "$old" || ! issues "$new" || same_issuer=true
          done
          [ "$same_root,$same_issuer" != false,false ] || fail "another authority has signed the new certificate, so clients may refuse it. If they all trust that one, add --set new_authority=true"
          # If the old file lacks its intermediate authority, the clients have that one, and maybe no other.
          [ -z "$has_root" ] || [ -n "$is_whole" ] || [ "$was_whole,$same_issuer" = ,true ] ||
            fail "clients that lack its intermediate authority would refuse the new certificate. Append its intermediate authority to the file"
        stdin: "${steps.new.chain}\n"

rolling:                                    # open connections keep the old certificate
  service: etcd
  within: 2m
  steps:
    certificate:
      act: Copy the new certificate
      copy: { from: "${certs}/${member.name}.crt", path: "${path}.crt" }
    trusted:
      verify: The cluster's authority has signed it
      run: ca=$(authority_of ${path}.crt) && openssl verify -partial_chain -CAfile "$ca" -untrusted ${path}.crt ${path}.crt
    key:
      act: Copy its key
      copy: { from: "${certs}/${member.name}.key", path: "${path}.key" }
  after:
    served:                                 # a config-file overrides the variables that name these files
      verify: etcd presents the new certificate
      when: $steps.used.nodes | any(.node == $member.name and .for_servers)
      run: |
        new=$(openssl x509 -noout -fingerprint -sha256 -in ${path}.crt) || exit
        for url in ${member.client_url} ${member.peer_url}; do
          found=$(timeout 10 openssl s_client -connect "$${url#*//}" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256 2>/dev/null)
          [ "$found" != "$new" ] || exit 0
        done
        fail "neither of its ports presents" ${path}.crt". Name the files that etcd really reads with --set path=PATH"
      within: 20s
    http:                                   # etcd passes these requests to its own port, and must trust its new certificate for that
      verify: It still serves the HTTP API
      when: $steps.gateway.nodes | any(.node == $member.name and .serves)
      run: |
        serves=$(serves_http) || exit
        [ "$serves" = yes ] ||
          fail "clients that use HTTP, such as Patroni, fail there now. ETCD_TRUSTED_CA_FILE needs the authority of the new certificate"
      within: 20s
