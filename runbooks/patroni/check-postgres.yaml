runbook: patroni/check-postgres
summary: Check that a running PostgreSQL would start again. A reload ignores wrong settings, and a start does not.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  files:
    diagnose: PostgreSQL on ${node} accepts its files, and has the libraries and the key that they name
    at: ${node}
    run: |
      ${node.bin_dir}/pg_isready -q -p ${node.port}
      case $? in 1 | 2) exit 0 ;; esac      # a server that is down loses nothing by a try
      all=$(configuration) || exit
      next() {                              # NAME [CAST]. Patroni writes postgresql.conf again when it starts, and ALTER SYSTEM wins over that
        echo "select coalesce((select setting from pg_file_settings where name = '$1' and (:'own' = '' or sourcefile like '%/postgresql.auto.conf')
          order by seqno desc limit 1), nullif(:'own', ''), current_setting('$1'))$2" | sql -v ON_ERROR_STOP=1 -v own="$(configured "postgresql.parameters.$1" "$all")"
      }
      readable() { [ -z "$1" ] || runuser -u postgres -- test -r "$1" || fail "it would not start again: the user postgres cannot read $1"; }
      for file in $(configured 'restapi.(cert|key|ca)file' "$all" | grep ^/); do readable "$file"; done
      libraries=$(next shared_preload_libraries) && sql -v ON_ERROR_STOP=1 -v libraries="$libraries" || exit
      uses=$(next ssl ::bool) || exit
      [ "$uses" != f ] || exit 0
      key=$(next ssl_key_file) && cert=$(next ssl_cert_file) && locked=$(next ssl_passphrase_command) && data=$(next data_directory) && cd "$data" || exit
      for name in ssl_ca_file ssl_crl_file ssl_dh_params_file; do file=$(next $name) && readable "$file" || exit; done
      file=$(next ssl_ca_file) || exit
      [ -z "$file" ] || openssl x509 -noout -in "$file" 2>/dev/null || fail "PostgreSQL would not start again: $file holds no certificate"
      ciphers=$(next ssl_ciphers) || exit
      openssl ciphers "$ciphers" >/dev/null 2>&1 || fail "PostgreSQL would not start again: ssl_ciphers names no cipher of TLS 1.2"
      case $(stat -Lc %U,%a -- "$key") in postgres,?00 | root,?[04]0) ;; *) fail "PostgreSQL would not start again. It needs $key, with the owner postgres and mode 0600" ;; esac
      public=$(runuser -u postgres -- openssl x509 -noout -pubkey -in "$cert") &&
        { [ -n "$locked" ] || [ "$public" = "$(runuser -u postgres -- openssl pkey -pubout -passin pass: -in "$key")" ]; } ||
        fail "PostgreSQL would not start again: it cannot read $cert and $key, or they do not belong together"
    stdin: |
      select format('%s, line %s: %s', sourcefile, sourceline, error) from pg_file_settings f
        where error is not null and not exists (select from pg_settings where lower(name) = lower(f.name) and context = 'postmaster')
      union all select format('pg_hba.conf, line %s: %s', line_number, error) from pg_hba_file_rules where error is not null and type is null
      union all select 'there is no library ' || library
        from regexp_split_to_table(:'libraries', '[", ]+') library, pg_config place
        where place.name = 'PKGLIBDIR' and library <> '' and not exists (
          select from regexp_split_to_table(current_setting('dynamic_library_path'), ':') directory, unnest(array['', '.so']) ending
          where not (pg_stat_file(replace(case when library ~ '/' then '' else directory || '/' end || library, '$libdir', place.setting) || ending, true)).isdir)
    expect: . == ""
    otherwise: '"PostgreSQL would not start again: \(split("\n") | join("; ")). Correct that first"'
