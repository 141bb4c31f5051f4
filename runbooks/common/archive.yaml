runbook: common/archive
summary: Write the data of a stopped server to data-RUN.tar, and compare the archive with the data. Use common/check-backup before the stop.
inputs:
  node: { type: node, help: the node with the data }
  unit: { type: string, pattern: '[\w.@-]+', help: the systemd unit of the server }
  data: { type: string, pattern: '/[\w/.@+-]+', help: the directory of the data }
  to: { type: string, pattern: '/[\w/.@+-]+', help: the directory of backups }
  only: { type: string, default: ., pattern: '[\w.,]+', help: "the parts of the data to save, with commas" }
  without: { type: string, default: "", pattern: '[\w./-]*', help: a file of the data to leave out }

steps:
  write:                                    # only an archive that is equal to the data gets the name of a backup
    act: Write the backup, and compare it with the data
    at: ${node}
    timeout: 2h
    run: |
      [ -n "$(cd -- ${data} && find -L $(echo ${only} | tr , ' ') -name lost+found -prune -o -type f -size +0 ! -name '.*' -print -quit)" ] ||
        { echo "there is no data in" ${data}". Correct data_dir in the inventory" >&2; exit 1; }
      user=$(systemctl show -P User ${unit}) && cd -- ${data} || exit
      as_its_user() { runuser -u "$${user:-root}" -- tar --dereference -f - "$@"; }    # root would follow a link to any file
      umask 077 && mkdir -p -- ${to} &&
        as_its_user --exclude=lost+found --exclude=./${without} -c $(echo ${only} | tr , ' ') > ${to}/data-${run.id}.part &&
        sync ${to}/data-${run.id}.part && as_its_user --compare < ${to}/data-${run.id}.part >&2 &&
        mv -T -- ${to}/data-${run.id}.part ${to}/data-${run.id}.tar
    idempotent: true
    rollback: { run: "rm -f -- ${to}/data-${run.id}.part" }    # if the server does not start again, the backup matters most
