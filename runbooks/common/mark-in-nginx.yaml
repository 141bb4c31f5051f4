runbook: common/mark-in-nginx
summary: Add or remove `down` for a server in nginx, for common/leave-nginx and common/return-to-nginx.
inputs:
  server: { type: string, pattern: '\w[\w.-]*:\d+', help: "the server as the `upstream` block names it, such as 192.0.2.11:3306" }
  proxy: { type: string, pattern: '\w[\w.@-]*', help: "the machine with nginx, as you write it for ssh" }
  file: { type: string, pattern: '/[\w./-]+', help: the file with the `upstream` block }
  down: { type: bool, help: whether the server gets no clients }

steps:
  # belay: allow nested-ssh because the machine with nginx is not a node of the cluster
  loaded:
    diagnose: nginx runs, its configuration is valid, and it reads ${file}
    at: controller
    run: |
      ssh -o BatchMode=yes ${proxy} 'systemctl is-active nginx && nginx -qT' | grep -xF '# configuration file '${file}:

  # belay: allow nested-ssh because the machine with nginx is not a node of the cluster
  known:
    diagnose: The file has the server, and each upstream keeps a server that is not down
    at: controller
    run: |
      ssh -o BatchMode=yes ${proxy} cat ${file} | awk -v server=${server} -v down=${down} '
        { sub(/#.*/, ""); ends = gsub(/;/, " ") }
        $1 == "upstream" { name = $2; has = other = 0 }
        $1 == "server" && $2 != server && !/[ \t]down[ \t]/ { other = 1 }
        $1 == "server" && $2 == server && ends == 1 {
          known = has = 1
          if (($0 ~ /[ \t]down[ \t]/) == (down == "true")) print "it is already " (down == "true" ? "down" : "up") " in " name
        }
        /}/ { if (has && !other && down == "true") print "no other server is up in " name; has = 0 }
        END { if (!known) print "the file has no line with only this server" }'
    expect: . == ""
    otherwise: .

  # belay: allow nested-ssh because the machine with nginx is not a node of the cluster
  mark:                                     # a reload only sends a signal: the old workers show whether it worked
    act: Change the line of ${server}, and reload nginx
    at: controller
    run: |
      ssh -o BatchMode=yes ${proxy} sh -s ${server} ${file} ${down} true <<'END'
      line="^\s*server\s+$(echo "$1" | sed 's/\./[.]/g')[[:space:];]"
      [ "$3" = "$4" ] && mark=' down' || mark=
      workers() { pgrep -P "$(systemctl show -P MainPID nginx)" -xf 'nginx: worker process *'; }
      old=$(workers)
      sed -Ei --follow-symlinks "/$line/ { s/^([^;]*)\sdown([[:space:];])/\1\2/; s/;/$mark;/; }" "$2" && systemctl reload nginx || exit
      for try in $(seq 100); do workers | grep -qxF "$old" || exit 0; sleep 0.2; done
      echo "nginx keeps its old configuration: read its error log" >&2; exit 1
      END
    idempotent: true
    rollback:
      run: |
        ssh -o BatchMode=yes ${proxy} sh -s ${server} ${file} ${down} false <<'END'
        line="^\s*server\s+$(echo "$1" | sed 's/\./[.]/g')[[:space:];]"
        [ "$3" = "$4" ] && mark=' down' || mark=
        workers() { pgrep -P "$(systemctl show -P MainPID nginx)" -xf 'nginx: worker process *'; }
        old=$(workers)
        sed -Ei --follow-symlinks "/$line/ { s/^([^;]*)\sdown([[:space:];])/\1\2/; s/;/$mark;/; }" "$2" && systemctl reload nginx || exit
        for try in $(seq 100); do workers | grep -qxF "$old" || exit 0; sleep 0.2; done
        echo "nginx keeps its old configuration: read its error log" >&2; exit 1
        END
