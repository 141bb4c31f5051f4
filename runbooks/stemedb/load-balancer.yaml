runbook: stemedb/load-balancer
summary: Set the backends of a load balancer to the current members of a StemeDB cluster.
verb: load-balancer
covers: [ST8]
inputs:
  balancer: { type: node, help: the node that balances the load }
  kind: { type: choice, choices: [nginx, envoy], default: nginx, help: the load balancer software }

steps:
  reach:
    diagnose: The balancer reaches every member
    needs: []
    at: ${balancer}
    each: { peer: members }
    run: curl -fsS --max-time 5 ${peer.health_url}
    parse: json
    expect: .status == "healthy"
    otherwise: '"Its health is \(.status // "missing"), not healthy"'

  backends:                                 # the observation has no address for an unreachable member
    diagnose: List the members as backends
    needs: []
    expect: $before.members | length > 0 and all(.healthy)
    otherwise: '"A member is not healthy. See belay diagnose"'
    out:
      nginx: |
        [$before.members[] | "    server \(.address):\(.api_port) weight=1 max_fails=3 fail_timeout=15s;  # \(.name)"] | join("\n")
      envoy: |
        [$before.members[] | {endpoint: {address: {socket_address: {address, port_value: .api_port}}}}] | tojson

  # nginx. The document's `check interval=…` needs a module that nginx does not come with: max_fails and fail_timeout do
  # nearly the same. Its `listen 443 ssl` had no certificate.
  fit:
    diagnose: nginx is installed, has its certificate, and its current configuration is valid
    needs: []
    when: $inputs.kind == "nginx"
    at: ${balancer}
    run: |
      command -v nginx >/dev/null || { echo "nginx is not installed" >&2; exit 1; }
      for file in ${balancer.certificate} ${balancer.certificate_key}; do
        [ -s "$file" ] || { echo "$file is missing" >&2; exit 1; }
      done
      said=$(nginx -t 2>&1) || { printf '%s\n' "$said" | grep -m 1 emerg >&2; exit 1; }
      # A new file has no rules for access, and nginx may prefer it.
      [ -s ${balancer.nginx_file} ] || ! nginx -T 2>/dev/null | grep -o '^[^#]*' | grep -qwF -e ${balancer.server_name} -e ${balancer.api_port} ||
        { echo "another file of nginx serves StemeDB already, and belay's own would bypass its rules. Name that file as nginx_file in the inventory" >&2; exit 1; }

  watched:
    diagnose: Envoy is installed, and the directory that it watches exists
    needs: []
    when: $inputs.kind == "envoy"
    at: ${balancer}
    run: |
      command -v envoy >/dev/null || { echo "Envoy is not installed" >&2; exit 1; }
      directory=$(dirname -- ${balancer.envoy_file})
      [ -d "$directory" ] || { echo "there is no directory $directory" >&2; exit 1; }

  nginx_file:                               # the rest may hold rules for access, and a member may have its own weight
    diagnose: Put the members into its file, or into a new one
    needs: [backends]
    when: $inputs.kind == "nginx"
    at: ${balancer}
    run: public_file ${balancer.nginx_file}
    stdin: |
      # Written by belay; `belay show` tells which run did.
      upstream stemedb_cluster {
      }

      server {
          listen 443 ssl;
          server_name ${here.server_name};
          ssl_certificate ${here.certificate};
          ssl_certificate_key ${here.certificate_key};
          location / {
              proxy_pass http://stemedb_cluster;
              proxy_next_upstream error timeout http_502 http_503;
              proxy_connect_timeout 5s;
              proxy_send_timeout 30s;
              proxy_read_timeout 30s;
          }
      }
    expect: |                               # belay reads one backend in each line
      split("upstream stemedb_cluster {\n") | length == 2 and (.[1] | split("}")[0] | split("\n") | all(test("^[^#]*(;\\s*server|\\binclude)\\s") | not))
    otherwise: '"belay finds no backends of stemedb_cluster in \($inputs.balancer.nginx_file), one in each line and without include, and does not replace your file. Edit it yourself, or move it away"'
    out:
      unknown: |
        split("upstream stemedb_cluster {\n")[1] // "" | [split("}")[0] | split("\n")[] | sub("#.*"; "") | select(test("\\s(down|backup|weight=(?!1\\b))"))
          | scan("^\\s*server\\s+([^\\s;:]+)")[0]] - [$before.members[].address]
      ports: |
        split("upstream stemedb_cluster {\n")[1] // "" | [split("}")[0] | split("\n")[] | scan("^\\s*server\\s+([^\\s;]+)")[0] | [scan(":([0-9]+)$")[0]][0] // "80"]
      text: |
        def backend: [scan("^\\s*server\\s+([^\\s;]+)")[0]][0];
        "upstream stemedb_cluster {\n" as $begin | split($begin) as [$head, $rest] | ($rest | split("}")) as $parts | ($parts[0] | split("\n")) as $old
        | [$steps.backends.nginx | split("\n")[] | backend as $place | [$old[] | select(backend == $place)][0] // .] + [$old[] | select(test("\\S") and backend == null)]
        | $head + $begin + join("\n") + "\n}" + ($parts[1:] | join("}")) + "\n"

  envoy_file:
    diagnose: Put the members into its file, or into a new one
    needs: [backends]
    when: $inputs.kind == "envoy"
    at: ${balancer}
    run: public_file ${balancer.envoy_file}
    stdin: |
      {
        "resources": [
          {
            "@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster",
            "name": "stemedb_cluster",
            "type": "STRICT_DNS",
            "connect_timeout": "5s",
            "load_assignment": {
              "cluster_name": "stemedb_cluster",
              "endpoints": [{ "lb_endpoints": [] }]
            },
            "health_checks": [
              {
                "timeout": "3s",
                "interval": "5s",
                "unhealthy_threshold": 3,
                "healthy_threshold": 2,
                "http_health_check": { "path": "/v1/health" }
              }
            ]
          }
        ]
      }
    expect: |
      split("\"lb_endpoints\": ") | length == 2 and (.[0] | contains("\"stemedb_cluster\"")) and (.[1] | split("\n")[0] | endswith("] }]"))
    otherwise: '"belay finds no backends of stemedb_cluster in \($inputs.balancer.envoy_file), and does not replace your file. Edit it yourself, or move it away"'
    out:
      unknown: |
        [split("\"lb_endpoints\": ")[1] // "" | split("\n")[0] // "" | rtrimstr(" }]") | fromjson[] | select(keys != ["endpoint"]).endpoint.address.socket_address.address]
        - [$before.members[].address]
      ports: '[split("\"lb_endpoints\": ")[1] // "" | split("\n")[0] // "" | scan("\"port_value\": *\"?([0-9]+)")[0]]'
      text: |
        split("\"lb_endpoints\": ") | (.[1] // "" | split("\n")[0] // "" | rtrimstr(" }]") | fromjson) as $old    # a member keeps its marks and its weight
        | [$steps.backends.envoy | fromjson[] | .endpoint.address as $place | [$old[] | select(.endpoint.address == $place)][0] // .] as $new
        | "\(.[0])\"lb_endpoints\": \($new | tojson) }]\n\(.[1] | split("\n")[1:] | join("\n"))\n"

  marks:
    diagnose: No member would lose its weight, or a mark such as `down`
    needs: [nginx_file, envoy_file]
    expect: ($steps.nginx_file.unknown // $steps.envoy_file.unknown // []) == []
    otherwise: '"belay cannot tell which member \(($steps.nginx_file.unknown // $steps.envoy_file.unknown)[0]) is, and would drop its options. Write its address from the inventory into that line, or delete the line"'

  ports:                                    # a proxy for TLS may stand before each member
    diagnose: The balancer already uses the port of the members
    needs: [nginx_file, envoy_file]
    expect: ($steps.nginx_file.ports // $steps.envoy_file.ports // []) - [$before.members[].api_port | tostring] == []
    otherwise: |
      ($steps.nginx_file.ports // $steps.envoy_file.ports) - [$before.members[].api_port | tostring]
      | "A backend has the port \(.[0]), which is not the api_port of a member, so it may expect another protocol. Edit the backends yourself"

  running:
    act: Start nginx if it is stopped
    needs: [reach, marks, ports, fit, watched]
    when: $inputs.kind == "nginx"
    at: ${balancer}
    service: { name: nginx, state: started }

  present:                                  # the undo reloads nginx after the old file is restored
    act: Reload nginx, to test that a reload works
    when: $inputs.kind == "nginx"
    at: ${balancer}
    run: systemctl reload nginx
    idempotent: true
    rollback: { run: nginx -t -q && systemctl reload nginx }

  nginx:
    act: Write the members into its upstream
    when: $inputs.kind == "nginx"
    at: ${balancer}
    file: { path: "${balancer.nginx_file}", content: "${steps.nginx_file.text}" }

  loads:
    verify: The new nginx configuration is valid
    when: $inputs.kind == "nginx"
    at: ${balancer}
    run: |
      said=$(nginx -t 2>&1) || { printf '%s\n' "$said" | grep -m 1 emerg >&2; exit 1; }

  reload:
    act: Reload nginx with the new configuration
    when: $inputs.kind == "nginx"
    at: ${balancer}
    run: systemctl reload nginx
    idempotent: true
    rollback: { covered-by: present }

  serves:
    verify: An HTTPS request through nginx succeeds, with a valid certificate
    when: $inputs.kind == "nginx"
    at: ${balancer}
    run: |
      curl -fsS --max-time 5 --cacert ${balancer.certificate} --resolve ${balancer.server_name}:443:127.0.0.1,${balancer.address} \
        https://${balancer.server_name}/v1/health
    parse: json
    expect: .status == "healthy"
    otherwise: '"Its health is \(.status // "missing"), not healthy"'
    within: 15s
    steady: 3

  envoy:                                    # Envoy watches the file and reloads it automatically
    act: Write the members into Envoy's clusters
    when: $inputs.kind == "envoy"
    at: ${balancer}
    file: { path: "${balancer.envoy_file}", content: "${steps.envoy_file.text}" }

  # `--mode validate` checks a bootstrap configuration, but not the files that it refers to. So this step puts the clusters
  # into a bootstrap configuration as static clusters, which have no "@type".
  valid:
    verify: The new Envoy configuration is valid
    when: $inputs.kind == "envoy"
    at: ${balancer}
    run: |
      clusters=$(sed 's/"resources":/"clusters":/; /"@type":/d' ${balancer.envoy_file}) || exit
      said=$(envoy --mode validate --config-yaml "{\"static_resources\": $clusters}" 2>&1) ||
        { printf '%s\n' "$said" | tail -n 1 >&2; exit 1; }
