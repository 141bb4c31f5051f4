runbook: patroni/check-postgres
summary: Check that a running PostgreSQL would start again. A reload ignores wrong settings, and a start does not.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  files:
    diagnose: PostgreSQL on ${node} accepts its files, and has the libraries that they name
    at: ${node}
    run: |
      ${node.bin_dir}/pg_isready -q -p ${node.port}
      case $? in 1 | 2) ;; *) sql -v ON_ERROR_STOP=1 ;; esac    # a server that is down loses nothing by a try
    stdin: |
      select format('%s, line %s: %s', sourcefile, sourceline, error) from pg_file_settings f
        where error is not null and not exists (select from pg_settings where lower(name) = lower(f.name) and context = 'postmaster')
      union all select format('pg_hba.conf, line %s: %s', line_number, error) from pg_hba_file_rules where error is not null and type is null
      union all select 'there is no library ' || library
        from (select setting from pg_file_settings where name = 'shared_preload_libraries' order by seqno desc limit 1) next,
          regexp_split_to_table(next.setting, '[", ]+') library, pg_config place
        where place.name = 'PKGLIBDIR' and library <> '' and not exists (
          select from regexp_split_to_table(current_setting('dynamic_library_path'), ':') directory, unnest(array['', '.so']) ending
          where not (pg_stat_file(replace(case when library ~ '/' then '' else directory || '/' end || library, '$libdir', place.setting) || ending, true)).isdir)
    expect: . == ""
    otherwise: '"PostgreSQL would not start again: \(split("\n") | join("; ")). Correct that first"'
