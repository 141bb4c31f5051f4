runbook: chainfire/make-certs
summary: Create a certificate and a key for each given node, in a local directory.
covers: [CF2]
inputs:
  nodes: { type: nodes, help: the nodes that need a certificate }
  out: { type: string, pattern: '/[^\n]+', help: a local directory that does not exist yet }
  ca: { type: string, default: "", pattern: '(/[^\n]+)?', help: "the certificate of the signing CA; by default belay creates a new CA" }
  ca_key: { type: string, default: "", pattern: '(/[^\n]+)?', help: the private key of that CA }
  trusted: { type: string, default: "", help: "the certificate of the CA that the nodes trust now, if you change the CA" }
  days: { type: int, default: 365, min: 1, max: 3650, help: how many days the certificates are valid }

steps:
  fits:
    diagnose: The CA's key matches its certificate, and the directory does not exist yet
    needs: []
    at: controller
    run: |
      [ -z ${ca}${ca_key} ] || [ "$(openssl x509 -in ${ca} -noout -pubkey)" = "$(openssl pkey -in ${ca_key} -pubout)" ] ||
        { echo "the authority's key and certificate do not match" >&2; exit 1; }
      [ -z ${ca} ] || openssl verify -CAfile ${ca} ${ca} >/dev/null 2>&1 ||
        { echo ${ca} "has expired, or lacks its root: append the certificates above it to that file" >&2; exit 1; }
      [ ! -e ${out} ] || { echo ${out} "already exists" >&2; exit 1; }

  directory:
    act: Create the directory and put the CA in it
    at: controller
    run: |
      mkdir -m 0700 -- ${out} || exit
      if [ -n ${ca} ]; then cp -- ${ca} ${out}/ca.crt && ln -s -- ${ca_key} ${out}/ca.key || exit
      else
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${out}/ca.key -out ${out}/ca.crt \
          -days 3650 -subj "/CN=chainfire-ca-"${run.id} || exit
      fi
      [ -z ${trusted} ] || cat -- ${trusted} ${out}/ca.crt > ${out}/ca-bundle.crt
    rollback:                               # this run created everything in the directory
      run: mv -T -- ${out} ${out}.undone-${run.id}

  make:
    act: Create a key and a signed certificate for the node's name and address
    at: controller
    each: { peer: "${nodes}" }
    run: |
      umask 077 && cd -- ${out} || exit
      name=chainfire-node-${peer.node_id}
      case ${peer.address} in *:* | *.*[0-9]) kind=IP ;; *) kind=DNS ;; esac
      openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$name.key" -out "$name.csr" -subj "/CN=$name" &&
      printf 'subjectAltName=%s:%s,DNS:%s\n' "$kind" ${peer.address} ${peer.name} > "$name.ext" &&
      openssl x509 -req -in "$name.csr" -CA ca.crt -CAkey ca.key -set_serial "0x$(openssl rand -hex 8)" \
        -days ${days} -extfile "$name.ext" -out "$name.crt" && rm -f -- "$name.csr" "$name.ext"
    rollback: { covered-by: directory }

  sound:
    verify: Each certificate is signed by that CA
    at: controller
    each: { peer: "${nodes}" }
    run: openssl verify -CAfile ${out}/ca.crt ${out}/chainfire-node-${peer.node_id}.crt
