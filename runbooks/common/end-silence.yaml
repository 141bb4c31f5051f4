runbook: common/end-silence
summary: End the silence in Alertmanager that this run has begun.
inputs:
  alertmanager: { type: string, pattern: 'https?://[\w.:/-]+', help: "the address of Alertmanager, such as http://alerts:9093" }

steps:
  end:
    act: End the silence
    at: controller
    run: |                                  # the comment identifies the silences of this run
      found=$(curl -fsS --max-time 20 --netrc-optional ${alertmanager}/api/v2/silences) || exit
      echo "$found" | sed 's/{"id":/\n&/g' | grep -F '"comment":"belay run '${run.id}'"' | grep -F '"state":"active"' | cut -d '"' -f 4 |
        while read -r id; do curl -fsS --max-time 20 --netrc-optional -X DELETE ${alertmanager}/api/v2/silence/"$id" || exit; done
    idempotent: true
    retries: 5
    every: 5s
    rollback: none
    because: alerts stay on during a rollback
