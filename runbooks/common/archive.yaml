runbook: common/archive
summary: Write the data of a stopped server to data-RUN.tar, and compare the archive with the data.
inputs:
  node: { type: node, help: the node with the data }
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
      umask 077 && mkdir -p -- ${to} &&
        echo ${only} | tr , '\n' | tar -C ${data} --dereference --exclude=./${without} -cf ${to}/data-${run.id}.part -T - &&
        sync ${to}/data-${run.id}.part && tar -C ${data} --dereference --compare -f ${to}/data-${run.id}.part >&2 &&
        mv -- ${to}/data-${run.id}.part ${to}/data-${run.id}.tar
    idempotent: true
    rollback: { run: "rm -f -- ${to}/data-${run.id}.part" }    # if the server does not start again, the backup matters most
