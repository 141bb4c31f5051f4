runbook: rabbitmq/check-tls
summary: Check that a node would serve clients over TLS. RabbitMQ opens its ports even with the wrong key.
inputs:
  node: { type: node, help: the node that starts }

steps:
  pairs:
    diagnose: Each certificate in its configuration is valid, and belongs to its key
    at: ${node}
    run: |
      fail() { echo "clients could not connect over TLS: $*" >&2; exit 1; }
      all=$(settings) && user=$(systemctl show -P User ${node.service}) || exit
      as_server() { runuser -u "$${user:-root}" -- "$@" </dev/null 2>/dev/null; }
      passwords=$(printf '%s\n' "$all" | sed -nE "/^[a-z_.]+[.]password *=/ { s/^[^=]*= *//; /^'/! s/ *(#.*)?\$//; s/^'(.*)'.*/\\1/; p; }"'
        s/^erlang: .*[{] *password *, *"([^"]*)".*/\1/p')
      printf '%s\n' "$all" | awk -F ' *= *' '
        /^[a-z_.]+[.](cert|key)file *=/ { split($2, words, " "); files[$1] = words[1] }
        /^erlang: / { while (match($0, /[{] *(cert|key)file *, *"[^"]+/)) {
          split(substr($0, RSTART, RLENGTH), parts, /[{ ,"]+/); files[++count[parts[2]] "." parts[2]] = parts[3]; $0 = substr($0, RSTART + RLENGTH) } }
        END { for (name in files) { key = name; if (sub(/[.]certfile$/, ".keyfile", key)) print files[name], files[key in files ? key : name] } }' |
        while read -r certificate key; do
          public=$(as_server openssl x509 -noout -pubkey -in "$certificate") && as_server test -r "$key" || fail "the user $user cannot read $certificate and $key"
          chain=$(as_server openssl crl2pkcs7 -nocrl -certfile "$certificate" | openssl pkcs7 -print_certs -text -noout) || fail "$certificate is damaged"
          printf '%s\n' "$chain" | sed -nE 's/^ *Not (Before|After) ?: /\1 /p' | while read -r name day; do
            left=$(($(date -d "$day" +%s) - $(date +%s)))
            case $name,$left in Before,-* | Before,0 | After,[0-9]*) ;; *) fail "a certificate in $certificate has expired, or is not valid yet" ;; esac
          done || exit
          # Erlang completes the chain from cacertfile.
          for authorities in $(printf '%s\n' "$all" | sed -nE '/^#/d; s,.*cacertfile *[=\,] *"?(/[^" ]+).*,\1,p'); do
            as_server test -r "$authorities" || fail "the user $user cannot read $authorities"
            case $(as_server sh -c 'openssl verify -CAfile "$2" -untrusted "$1" "$1" 2>&1' chain "$certificate" "$authorities") in
              *'certificate has expired'*) fail "an authority of $certificate in $authorities has expired" ;;
            esac
          done
          own=$(printf '\n%s\n' "$passwords" | while IFS= read -r secret; do
            export secret && as_server openssl pkey -pubout -passin env:secret -in "$key" && break
          done)
          [ -n "$own" ] || fail "belay cannot open $key, with or without a plain password from the configuration"
          [ "$public" = "$own" ] || fail "$key is not the key of $certificate"
        done
