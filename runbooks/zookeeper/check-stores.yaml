runbook: zookeeper/check-stores
summary: Check that a server could use TLS after its start. It opens its ports even if it cannot read its key.
inputs:
  node: { type: node, help: the server that starts }

steps:
  readable:                                 # a running server has read them already
    diagnose: It can read its key stores and trust stores
    at: ${node}
    run: |
      lines=$(java_properties && properties) || exit
      chain() {
        as_server sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' -- "$file" | grep . ||
          printf '%s\n' "$secret" | as_server keytool -J-Duser.language=en -list -rfc -keystore "$file" 2>/dev/null | sed -n '/PrivateKeyEntry/,/^Alias name/p'
      }
      names() {                             # subject or issuer, of each certificate
        all=$(openssl crl2pkcs7 -nocrl -certfile /dev/stdin | openssl pkcs7 -print_certs -noout) && printf '%s\n' "$all" | sed -n "s/^$1=//p"
      }
      check_chain() {                       # belay does not know what the clients trust, except the chain that it shows now
        issuers=$(chain | names issuer) && trusted=$({ trusted_by ssl.trustStore; cat /etc/ssl/certs/ca-certificates.crt; } 2>/dev/null | names subject) || exit
        ! printf '%s\n' "$trusted" | grep -qxF -- "$issuers" || return 0
        port=$(tls_setting secureClientPort)
        [ -n "$port" ] || port=${node.port}
        shown=$(handshake "$port" "$(tls_setting secureClientPortAddress)") || exit
        case $shown in *'BEGIN CERTIFICATE'*) ;; *) return 0 ;; esac    # it has no TLS clients to lose
        printf '%s\n' "$shown" | names issuer | tail -n 1 | grep -qxF -- "$issuers" ||
          fail "its clients may reject the certificate in $file: it comes from $(echo "$issuers" | tail -n 1), which is not in ssl.trustStore. Add the missing certificates of its chain"
      }
      for store in ssl.keyStore ssl.trustStore ssl.quorum.keyStore ssl.quorum.trustStore; do
        file=$(tls_file $store.location) && secret=$(tls_setting $store.password) && secret_file=$(tls_file $store.passwordPath) || exit
        [ -n "$file" ] || continue
        for needed in "$file" $secret_file; do as_server test -r "$needed" || fail "TLS would fail, because its user cannot read $needed"; done
        [ -z "$secret_file" ] || secret=$(as_server head -n 1 -- "$secret_file") || exit
        case $(tls_setting $store.type),$file in
          [Pp][Ee][Mm],* | ,*.pem)
            public=$(as_server openssl x509 -noout -pubkey -in "$file" 2>/dev/null) && case $store in *keyStore)
              [ "$public" = "$(printf '%s\n' "$secret" | as_server openssl pkey -pubout -passin stdin -in "$file" 2>/dev/null)" ] ||
                fail "TLS would fail, because $file does not have the key of its first certificate, or that key has another password" ;;
            esac ;;
          [Bb][Cc]* | ,*.bcfks) fail "belay cannot check $file, because keytool does not read BCFKS. Check it yourself, and override next_start" ;;
          *) printf '%s\n' "$secret" | as_server keytool -list -keystore "$file" >/dev/null 2>&1 ;;
        esac || fail "TLS would fail, because $file is damaged or has another password"
        case $store,$(tls_setting sslQuorum) in
          ssl.keyStore,*) check_chain ;;
          ssl.quorum.keyStore,[Tt]*) chain | is_for_clients || fail "the others would reject it, because its certificate in $file lacks the key usage clientAuth" ;;
        esac
      done
    timeout: 2m
