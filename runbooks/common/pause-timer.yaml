runbook: common/pause-timer
summary: Stop a systemd timer on a node, and wait until its job has ended.
inputs:
  node: { type: node, help: the node with the timer }
  timer: { type: string, pattern: '[\w@.:-]+\.timer', help: "the unit, such as backup.timer" }
  patience: { type: duration, default: 10m, help: how long a job that runs now may take }

steps:
  stop:
    act: Stop ${timer}
    at: ${node}
    service: { name: "${timer}", state: stopped }

  ended:
    verify: Its job is not running
    at: ${node}
    run: systemctl show -P ActiveState "$(systemctl show -P Unit ${timer})"
    expect: . == "inactive" or . == "failed"
    otherwise: '"Its job is still \(.)"'
    within: ${patience}
