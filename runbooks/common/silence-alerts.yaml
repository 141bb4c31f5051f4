runbook: common/silence-alerts
summary: Silence alerts in Alertmanager until the run ends the silence or it expires.
inputs:
  alertmanager: { type: string, pattern: 'https?://[\w.:/-]+', help: "the address of Alertmanager, such as http://alerts:9093" }
  label: { type: string, pattern: '[a-zA-Z_]\w*=[\w.:@/-]+', help: "which alerts: a label and its value, such as cluster=orders" }
  hours: { type: int, default: 4, min: 1, max: 168, help: how long the silence lasts if nothing ends it }

steps:
  answers:
    diagnose: Alertmanager answers
    at: controller
    run: curl -fsS --max-time 20 --netrc-optional -o /dev/null ${alertmanager}/api/v2/status

  silence:
    act: Silence the alerts with ${label}
    at: controller
    run: |
      label=${label}
      printf '{"matchers": [{"name": "%s", "value": "%s", "isRegex": false}],
        "startsAt": "%s", "endsAt": "%s", "createdBy": "belay", "comment": "belay run %s"}' \
        "$${label%%=*}" "$${label#*=}" "$(date -u +%FT%TZ)" "$(date -u -d ${hours}hours +%FT%TZ)" ${run.id} |
        curl -fsS --max-time 20 --netrc-optional -H 'Content-Type: application/json' --data-binary @- ${alertmanager}/api/v2/silences
    idempotent: true                        # all silences of the run end together
    rollback:
      run: |                                # the comment identifies the silences of this run
        found=$(curl -fsS --max-time 20 --netrc-optional ${alertmanager}/api/v2/silences) || exit
        echo "$found" | sed 's/{"id":/\n&/g' | grep -F '"comment":"belay run '${run.id}'"' | grep -F '"state":"active"' | cut -d '"' -f 4 |
          while read -r id; do curl -fsS --max-time 20 --netrc-optional -X DELETE ${alertmanager}/api/v2/silence/"$id" || exit; done
