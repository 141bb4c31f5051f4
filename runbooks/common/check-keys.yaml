runbook: common/check-keys
summary: Check that a running member could read the certificates and keys of its TOML file again.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  files:                                    # `unit_and_file` is a function of system.yaml. Its third word is the port for clients
    diagnose: The user of ${node} can read the files for TLS, and its key fits and is still private
    when: $before.nodes | any(.name == $inputs.node.name and (.state | IN("serves", "unknown")))   # belay's own questions may need these files
    at: ${node}
    run: |
      set -- $(unit_and_file)
      [ -e "$2" ] || exit 0                 # the guard `next_start` knows whether it needs one
      user=$(systemctl show -P User "$1") && since=$(TZ=UTC systemctl show -P ActiveEnterTimestamp "$1") || exit
      files=$(sed -nE 's,^\s*([a-z.]+[.])?(ca|cert|key)_file *= *.(/[[:alnum:]_./-]+).*,\2 \3,p' -- "$2") || exit
      [ -n "$files" ] || exit 0
      certified=$(for file in $(echo "$files" | sed -n 's/^cert //p'); do openssl x509 -noout -pubkey -in "$file" 2>/dev/null; done)
      echo "$files" | while read -r kind file; do
        runuser -u "$${user:-root}" -- test -r "$file" 2>/dev/null || { echo "the user $${user:-root} cannot read $file"; continue; }
        [ "$kind" = key ] || continue
        public=$(openssl pkey -pubout -passin pass: -in "$file" 2>/dev/null) || { echo "openssl cannot read the key $file"; continue; }
        case $certified in *"$public"*) ;; *) echo "$file is not the key of its certificate" ;; esac
        # A server that has started with this mode accepts it.
        find -L "$file" -perm /077 -newerct "$since" -printf 'others may read %p now\n'
      done
      # A renewal on the disk may lack a name or an intermediate CA. belay compares it with the one that the server shows.
      named() { echo "$files" | sed -n "s/^$1 //p" | head -n 1; }
      ca=$(named ca) cert=$(named cert)
      [ -n "$ca" ] && [ -r "$cert" ] && [ -n "$${3:-}" ] || exit 0
      case ${node.address} in *:*) check=-verify_ip ;; *[a-zA-Z]*) check=-verify_hostname ;; *) check=-verify_ip ;; esac
      for options in "" "$check "${node.address}; do
        case $(timeout 10 openssl s_client -host ${node.address} -port "$3" -CAfile "$ca" $options </dev/null 2>/dev/null) in
          *'Verification: OK'*) ;;
          # The server may have started with other CAs than these.
          *) [ -z "$options" ] && [ -n "$(find -L "$ca" -newerct "$since")" ] || exit 0 ;;
        esac
        said=$(openssl verify -CAfile "$ca" -untrusted "$cert" $options "$cert" 2>&1) ||
          { echo "$cert fails the check with $ca ($(printf '%s\n' "$said" | sed -n 's/^error.*lookup: *//p' | head -n 1))"; exit 0; }
      done
    expect: . == ""
    otherwise: '"It would not start again, or clients could not connect: \(split("\n")[0]). Correct that first"'
