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
      chain() { printf '%s\n' "$certificates"; }
      check_own() {
        chain | is_for_servers || fail "TLS would fail, because its certificate in $file lacks the key usage serverAuth"
        begin=$(chain | openssl x509 -noout -startdate) && seconds=$(date -d "$${begin#*=}" +%s) || exit
        [ "$seconds" -le "$(date +%s)" ] || fail "TLS would fail, because its certificate in $file is not valid before $${begin#*=}"
      }
      check_clients() {                     # belay does not know its clients, only the chain that it shows now and the CAs that it asks for
        port=$(tls_setting secureClientPort)
        if [ -n "$port" ] || is_on client.portUnification; then
          check_own
          chain | openssl x509 -noout -checkend 0 >/dev/null || fail "TLS would fail, because its certificate in $file has expired"
        fi
        [ -n "$port" ] || port=${node.port}
        issuers=$(chain | names issuer) && trusted=$(known_names) && shown=$(handshake "$port" "$(tls_setting secureClientPortAddress)") || exit
        case $shown in *'BEGIN CERTIFICATE'*) ;; *) return 0 ;; esac    # it has no TLS clients to lose
        { printf '%s\n' "$trusted"; printf '%s\n' "$shown" | names issuer | tail -n 1; } | grep -qxF -- "$issuers" ||
          fail "its clients may reject the certificate in $file: it comes from $(echo "$issuers" | tail -n 1), which is not in ssl.trustStore. Add the missing certificates of its chain"
        case ${node.may_differ} in *ssl.trustStore*) return 0 ;; esac
        asked=$(printf '%s\n' "$shown" | sed -n '/^Acceptable client certificate CA names/,/^\(Client Certificate Types\|Requested Signature\|---\)/p' | sed '1d; $d')
        next=$(trusted_by ssl.trustStore | names subject) || exit
        # The CAs of the machine change with each update.
        [ -n "$(tls_setting ssl.trustStore.location)" ] || ! printf '%s\n' "$asked" | grep -qxF -- "$next" || return 0
        gone=$(printf '%s\n' "$asked" | grep -vxF -- "$next" | head -n 1)
        [ -z "$gone" ] || fail "it would reject the clients with a certificate from $gone. Add that CA to its ssl.trustStore, or name ssl.trustStore in the variable may_differ of the inventory"
      }
      port=$( (ask conf) 2>/dev/null | sed -n 's/^secureClientPort=\([1-9]\)/\1/p')
      [ -z "$port" ] || [ "$port" = "$(tls_setting secureClientPort)" ] || case ${node.may_differ} in *secureClientPort*) ;;
        *) fail "its files would close port $port for TLS clients. Correct secureClientPort, or name it in the variable may_differ of the inventory" ;;
      esac
      host=$(tls_setting secureClientPortAddress)
      [ -z "$port" ] || case $host,${node.may_differ} in ,* | 0.0.0.0,* | ::,* | *,*secureClientPortAddress*) ;; *)
        next=$(getent ahosts "$host" | awk 'NR == 1 { print $1 }') && sockets=$(ss -Hltn "sport = :$port") || exit
        # The clients of a server that listens everywhere may use its address in the inventory, or the one that it has now.
        [ -n "$next" ] && { [ -z "$sockets" ] || getent ahosts ${node.address} | cut -d ' ' -f 1 | grep -qxF -- "$next" || echo "$sockets" | tr -d ']' | grep -qF -e " $next:$port " -e ":$next:$port " -e "[$next:$port "; } ||
          fail "it would accept TLS clients only at $host ($${next:-which it cannot resolve}). Correct secureClientPortAddress or /etc/hosts, or name that setting in the variable may_differ of the inventory" ;;
      esac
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
          ssl.keyStore,*) certificates=$(chain_of $store) || exit; check_clients ;;
          ssl.quorum.keyStore,[Tt]*)
            certificates=$(chain_of $store) || exit
            check_own && chain | is_for_clients || fail "the others would reject it, because its certificate in $file lacks the key usage clientAuth" ;;
        esac
      done
    timeout: 2m
