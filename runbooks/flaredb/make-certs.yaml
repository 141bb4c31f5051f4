runbook: flaredb/make-certs
summary: Create certificates and keys for FlareDB's stores and PD, in a local directory.
covers: [CF2, TLS1]
inputs:
  stores: { type: nodes, help: 'the stores that need a certificate: n1,n2,n3' }
  certs: { type: string, pattern: '/[^\n]+', help: 'the directory; put ca.crt and ca.key of your CA there, or a new CA is made' }
  days: { type: int, default: 365, min: 1, max: 3650, help: how many days the certificates are valid }

steps:
  pairs:
    diagnose: No file in the directory would be overwritten
    at: controller
    run: |
      [ -e ${certs} ] || exit 0
      cd -- ${certs} || exit
      [ ! -e ca.crt ] || [ -e ca.key ] || { echo "there is a ca.crt without its ca.key. Add the key, or use an empty directory" >&2; exit 1; }
      for key in ca.key placement-driver.key flaredb-node-*.key; do
        [ ! -e "$key" ] || [ -e "$${key%.key}.crt" ] || { echo "$key has no certificate beside it. Add that, or move the key away" >&2; exit 1; }
      done

  authority:
    act: Create the directory, and a CA if it has none
    at: controller
    run: |
      umask 077 && mkdir -p -- ${certs} && cd -- ${certs} || exit
      [ -e ca.key ] || {
        touch .ca-made-${run.id} &&
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj "/CN=FlareDB CA" \
          -keyout ca.key -out ca.crt
      }
    rollback:                               # keeps the files that existed before. The cluster may use the new CA by now
      run: |
        if [ -e ${certs}/.ca-made-${run.id} ]; then
          kept=$(realpath -- ${certs}).undone-${run.id} && (umask 077 && mkdir -p -- "$kept") || exit
          for file in ca.key ca.crt; do [ ! -e ${certs}/"$file" ] || mv -t "$kept" -- ${certs}/"$file" || exit; done
          rm -- ${certs}/.ca-made-${run.id} && echo "the CA is in $kept now" || exit
        fi
        [ ! -d ${certs} ] || rmdir --ignore-fail-on-non-empty -- ${certs}

  each:
    for: { store: "${stores}" }
    steps:
      sign:
        act: Create the missing keys and certificates for ${store} and PD
        at: controller
        run: |
          umask 077 && cd -- ${certs} || exit
          for pair in flaredb-node-${store.store_id}=${store.address} placement-driver=${store.pd_address}; do
            name=$${pair%%=*} address=$${pair#*=} kind=DNS
            if [ -e "$name.crt" ]; then
              grep -qsxF -- "$name" .made-${run.id}-* || openssl x509 -in "$name.crt" -noout -checkend $((30 * 86400)) >/dev/null ||
                { echo "$name.crt exists, and expires within 30 days. Move it away to get a new one" >&2; exit 1; }
              continue
            fi
            case $address in *:* | *.*[0-9]) kind=IP ;; esac
            echo "$name" >>.made-${run.id}-${store.name} &&
            openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$name" \
              -addext "subjectAltName=$kind:$address" -keyout "$name.key" -out "$name.csr" &&
            openssl x509 -req -in "$name.csr" -CA ca.crt -CAkey ca.key -set_serial "0x$(openssl rand -hex 8)" \
              -copy_extensions copy -days ${days} -out "$name.crt" && rm -f -- "$name.csr" || exit
          done
          [ -e .made-${run.id}-${store.name} ] || echo "not needed: they exist already"
        rollback:
          run: |
            cd -- ${certs} && [ -e .made-${run.id}-${store.name} ] || exit 0
            while read -r name; do rm -f -- "$name.crt" "$name.key" "$name.csr"; done <.made-${run.id}-${store.name}
            rm -f -- .made-${run.id}-${store.name}

      sound:
        verify: The certificate is signed by the CA and names the store's address
        at: controller
        run: |
          case ${store.address} in *:* | *.*[0-9]) kind=ip ;; *) kind=hostname ;; esac
          openssl verify -CAfile ${certs}/ca.crt "-verify_$kind" ${store.address} ${certs}/flaredb-node-${store.store_id}.crt
