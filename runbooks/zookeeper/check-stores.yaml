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
        case $store,$(tls_setting sslQuorum) in ssl.quorum.keyStore,[Tt]*) ;; *) continue ;; esac
        { as_server grep -q 'BEGIN CERTIFICATE' -- "$file" && as_server cat -- "$file" ||
          printf '%s\n' "$secret" | as_server keytool -J-Duser.language=en -list -rfc -keystore "$file" 2>/dev/null | sed -n '/PrivateKeyEntry/,$p'; } | is_for_clients ||
          fail "the others would reject it, because its certificate in $file lacks the key usage clientAuth"
      done
    timeout: 2m
