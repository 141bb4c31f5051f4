runbook: patroni/check-databases
summary: Check that members can use each database. A replica streams even without the locale of one, or the library of an extension.
inputs:
  nodes: { type: nodes, help: the members that may lead }

steps:
  open:
    diagnose: Open each database on the members
    at: ["${nodes}", "healthy - ${nodes}"]
    run: |
      query=$(cat) && names=$(sql -c 'select datname from pg_database where datallowconn and datconnlimit <> -2') || exit
      printf '%s\n' "$names" | while read -r name; do
        (cd / && PGDATABASE=$name runuser -u postgres -- psql -XAtqw -p ${here.port} -c "$query" </dev/null) || echo "cannot open the database $name"
      done
    stdin: |
      select 'lacks the library ' || probin from (select distinct probin from pg_proc where probin ~ '^([$]libdir)?/') used, pg_config place
        where place.name = 'PKGLIBDIR' and not exists (select from unnest(array['', '.so']) ending
          where not (pg_stat_file(replace(probin, '$libdir', place.setting) || ending, true)).isdir)
    out: { problems: split("\n") | unique }
    timeout: 5m

  compare:
    diagnose: Compare the results
    out:
      problems: |
        $steps.open.nodes as $all | [$all[] | select(.node | IN($inputs.nodes[].name)) | .node as $name
          | .problems[] | select(. as $problem | $all | all(.problems | any(. == $problem)) | not) | "\($name) \(.)"]

  usable:
    diagnose: ${nodes} can use all that the others can
    expect: $steps.compare.problems == []
    otherwise: '"\($steps.compare.problems[:5] | join("; ")). Install the locales and the extensions of the other members there"'
