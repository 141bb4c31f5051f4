runbook: common/check-certificate
summary: Check authority, address, dates and key of a certificate on this machine.
inputs:
  certs: { type: string, pattern: '/[^\n]+', help: "the directory with ca.crt, NAME.crt and NAME.key" }
  name: { type: string, pattern: '\w[\w.-]*', help: the name of both files without the extension }
  address: { type: string, pattern: '[A-Za-z0-9.:-]+', help: the address that others connect to }
  seconds: { type: int, default: 86400, min: 0, help: how long it must stay valid }

steps:
  sound:
    diagnose: ${name}.crt is signed by ca.crt, names ${address}, stays valid and matches its key
    at: controller
    run: |
      cd -- ${certs} && openssl verify -CAfile ca.crt -untrusted ${name}.crt ${name}.crt || exit
      ! grep -q 'PRIVATE KEY-----' ca.crt ${name}.crt || { echo ca.crt or ${name}.crt "also contains a private key. Take it out: all users may read a certificate" >&2; exit 1; }
      openssl x509 -in ${name}.crt -noout -checkend ${seconds} || exit
      kind=-verify_hostname
      case ${address} in *:* | *.*[0-9]) kind=-verify_ip ;; esac
      openssl verify -CAfile ca.crt "$kind" ${address} -untrusted ${name}.crt ${name}.crt 2>/dev/null || { echo ${name}.crt "is not for" ${address} >&2; exit 1; }
      [ "$(openssl x509 -in ${name}.crt -noout -pubkey)" = "$(openssl pkey -in ${name}.key -pubout)" ] ||
        { echo ${name}.crt "and its key do not match" >&2; exit 1; }
