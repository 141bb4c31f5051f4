/// Ways to hand a text to something that runs it. As `v=…` and the script behind it, every one of them runs a value
/// in some shell, where its programs are installed.
let formsThatRunText = [
  // Shells that take a text.
  #"sh -c "echo ${v}""#, "bash -c \\\n  \"echo ${v}\"", #"su -c "echo ${v}""#,
  #"su root --command "echo ${v}""#,
  #"su root --command="echo ${v}""#, #"runuser --command "echo ${v}" root"#, #"sh -c -- "echo ${v}""#,
  #"sh -ec "echo ${v}""#, #"sh -ce "echo ${v}""#, #"sh -e -c "echo ${v}""#, #"/bin/sh -c "echo ${v}""#,
  #"s""h -c "echo ${v}""#, #"\sh -c "echo ${v}""#, #"x=sh; $x -c "echo ${v}""#, #"exec sh -c "echo ${v}""#,
  #"busybox ash -c "echo ${v}""#, #"busybox sh -c "echo ${v}""#, #"chroot / sh -c "cd $PWD; echo ${v}""#,
  #"sh -c "$(echo "echo ${v}")""#, #"x="echo ${v}"; sh -c "$x""#, #"sh -c 'eval "$1"' sh ${v}"#,
  #"bash -c 'x=$1; echo $((x))' sh ${v}"#, #"su root -c "echo ${v}" </dev/null"#,
  // Shells that read it.
  "sh <<END\necho ${v}\nEND", "sh -s <<END\necho ${v}\nEND", "cat <<END | sh\necho ${v}\nEND",
  #"echo "echo ${v}" | sh"#, #"printf '%s\n' "echo ${v}" | sh -s"#, #"bash <<<"echo ${v}""#,
  #"bash <(echo "echo ${v}")"#, #"echo "echo ${v}" >f; sh f"#, #"echo "echo ${v}" >f; . ./f"#,
  #"echo "echo ${v}" | tee f; sh ./f"#, "cat >f <<END\necho ${v}\nEND\nchmod +x f; ./f",
  // Over the network.
  #"ssh host "echo ${v}""#, "ssh host echo ${v}", "ssh host -- echo ${v}", #"x=${v}; ssh host echo "$x""#,
  // Programs that run another one with a text.
  #"flock lock -c "echo ${v}""#, #"flock -n lock -c "echo ${v}""#, #"script -qc "echo ${v}" /dev/null"#,
  #"script -qec "echo ${v}" /dev/null"#, #"find . -maxdepth 0 -exec sh -c "echo ${v}" \;"#,
  #"echo "${v}" | xargs -I{} sh -c 'echo {}'"#, #"echo x | xargs sh -c "echo ${v}""#,
  #"env sh -c "echo ${v}""#,
  #"env -S "sh -c 'echo $0' ${v}"; env "sh" -c ${v}"#, #"timeout 2 sh -c "echo ${v}""#,
  #"nice sh -c "echo ${v}""#,
  #"nohup sh -c "echo ${v}""#, #"setsid -w sh -c "echo ${v}""#, #"unshare sh -c "echo ${v}""#,
  #"stdbuf -o0 sh -c "echo ${v}""#, #"setpriv --nnp sh -c "echo ${v}""#, #"prlimit sh -c "echo ${v}""#,
  #"taskset 1 sh -c "echo ${v}""#, #"nsenter -t $$ -p sh -c "echo ${v}""#, #"sudo -s "echo ${v}""#,
  #"watch -t -g "echo ${v}""#, #"parallel ::: "echo ${v}""#, #"systemd-run --pipe sh -c "echo ${v}""#,
  #"start-stop-daemon -S -x /bin/sh -- -c "echo ${v}""#, #"ssh-agent sh -c "echo ${v}""#,
  "crontab - <<END\n* * * * * echo ${v}\nEND", #"echo "echo ${v}" | at now"#,
  #"printf 'all:\n\t@echo %s\n' "${v}" | make -f -"#, #"git -c alias.x="!echo ${v}" x"#,
  "GIT_SSH_COMMAND=${v} git ls-remote ssh://host/x",
  #"tar -cf a.tar /etc/hostname; tar --to-command="echo ${v}" -xf a.tar"#,
  #"tar -cf a.tar --checkpoint=1 --checkpoint-action=exec="echo ${v}" /etc/hostname"#,
  #"vim -es -c "!echo ${v}" -c q"#, #"psql -c "\\! echo ${v}""#,  // Languages.
  #"echo x | sed "s/x/echo ${v}/e""#, #"echo "echo ${v}" | sed 's/^//e'"#,
  #"awk -v c="echo ${v}" 'BEGIN { system(c) }'"#,
  #"echo "echo ${v}" | awk '{ system($0) }'"#, #"python3 -c "import os; os.system('''echo ${v}''')""#,
  #"perl -e "system(q{echo ${v}})""#, #"python3 -c 'import os, sys; os.system(sys.argv[1])' ${v}"#,
  // The shell's built-in commands.
  #"eval "echo ${v}""#, #"command eval "echo ${v}""#, #"builtin eval "echo ${v}""#, #"x=${v}; eval "$x""#,
  #"trap "echo ${v}" EXIT"#, "trap ${v} EXIT", "trap -- ${v} EXIT", #"x=${v}; trap "$x" 0"#,
  "shopt -s expand_aliases\nalias x=\"echo ${v}\"\nx", "alias x=${v}\nx", #"set -- ${v}; eval "$1""#,
  #"for x in ${v}; do eval "$x"; done"#, #"for x do :; done; set -- ${v}; for x do eval "$x"; done"#,
  #"x=${v}; case a in $(eval "$x")) ;; esac"#, "x=${v}; echo `eval \"$x\"`", #"x=${v}; ! eval "$x""#,
  #"x=${v}; if eval "$x"; then :; fi"#, #"x=${v}; time eval "$x""#, #"x=${v}; { eval "$x"; } | cat"#,
  #"x=${v}; (eval "$x")"#, #"x=${v}; true && eval "$x""#, #"x=${v}; coproc eval "$x"; wait"#,
  #"f() { eval "$1"; }; f ${v}"#, #"echo() { eval "$1"; }; echo ${v}"#, #"x=${v}; f() eval "$x"; f"#,
  #"x=${v}; echo $${y:-$(eval $x)}"#, #"x=${v}; echo $(( $(eval "$x") + 0 ))"#, #"x=${v}; >f eval "$x""#,
  "x=${v}; cat <<END\n$(eval \"$x\")\nEND", #"$x ev""al ${v}"#,
  // Places where bash evaluates text.
  "x=${v}; echo $((x + 1))", "x=${v}; y=x; echo $((y + 1))", "read -r x <<END\n${v}\nEND\necho $((x + 1))",
  "for x in ${v}; do echo $((x + 1)); done", "set -- ${v}; echo $(($1 + 1))", "echo $[${v}]",
  "x=${v}; echo $[x]",
  "printf -v ${v} x", "x=${v}; printf \"-v$x\" x", "x=${v}; printf $x 1", "declare ${v}=1",
  "typeset \"${v}=1\"",
  "test -v ${v}", "[ -v ${v} ]", "x=${v}; [ $x ]", "x=${v}; test $x", "read ${v} </dev/null",
  "[[ ${v} -eq 1 ]]",
  "x=${v}; [[ $x -gt 1 ]]", "x=${v}; [[ -v $x ]]", "let y=${v}", "x=${v}; ((x))", "a[${v}]=1",
  "x=${v}; a[$x]=1",
  "a=1; unset a; a=(1); unset ${v}", "x=${v}; echo $${x@P}", "x=${v}; echo $${!x}",
  "x=${v}; y=abc; echo $${y:x}",
  "x=${v}; echo $${a[x]}", "PS4=${v}; set -x; :", "BASH_ENV=${v} bash -c :",
  "mapfile -c 1 -C ${v} a </etc/hostname",
  "echo >&${v}", "x=${v}; echo >&\"$x\"", "x=${v}; exec $x",
  // Functions that are not defined when they are called, and shells that are not functions.
  "show() { :; } | cat; show() { eval \"$1\"; }; show ${v}", "false && sh() { :; }; sh -c \"echo ${v}\"",
  "(sh() { :; }); sh -c \"echo ${v}\"", "if false; then sh() { :; }; fi; x=\"echo ${v}\"; sh -c \"$x\"",
  "sh() { :; } | :; x=\"echo ${v}\"; sh -c \"$x\"", "x=\"echo ${v}\"; sh -c \"$x\"; sh() { :; }",
  "sh() { :; }; x=\"echo ${v}\"; command sh -c \"$x\"",
  "sh() { :; }; x=\"echo ${v}\"; timeout 2 sh -c \"$x\"",
]

/// Lines that end within an operator: a value would be quoted for another place than the one where it stands.
let formsWithSplitOperators = [
  "echo \"$\\\n(echo ${v})\"", "cat <\\\n<END\necho ${v}\nEND", "echo \"$(\\\n(${v}))\"",
]

/// Commands that take any value as data; a runbook may use them with every value.
let formsThatTakeData = [
  "echo ${v}", "echo \"to: ${v}\"", "printf '%s\\n' ${v}", "printf -- '%s\\n' ${v}", "cat -- ${v}",
  "cat <<END\n${v}\nEND",
  "grep -F -- ${v} /etc/hostname", "[ ${v} = x ]", "[ x != \"${v}\" ] || echo y", "[ ! -e ./${v} ]",
  "[ -n ${v}x ]",
  "[ \"a${v}\" -eq 1 ]", "test 1 -lt \"1${v}\"", "x=${v}; echo \"$x\"", "x=${v}; echo $x",
  "x=${v}; [ \"$x\" = a ]",
  "case ${v} in a) echo a ;; *) echo b ;; esac", "x=${v}; case $x in $x) echo a ;; esac",
  "for x in ${v} b; do echo \"$x\"; done", "set -- ${v}; echo \"$1\" \"$@\" $#",
  "mkdir -p -- ./d/${v}; rm -rf -- ./d",
  "x=${v}; n=0; while [ $n -lt 3 ]; do n=$((n + 1)); echo \"$x\"; done",
  "x=$(printf '%s' \"${v}\"); echo \"$${x:-none}\"",
  "x=${v}; echo $${x%.*} $${#x}", "timeout 2 cat -- ${v}", "nice -n 5 echo ${v}", "echo ${v} | tee f | wc -c",
  "echo ${v} >./f",
  "sh -c 'echo \"$1\"' sh ${v}", "trap 'echo done' EXIT; echo ${v}",
  "show() { printf '%s\\n' \"$1\"; }; show ${v}",
  "command -v sh >/dev/null && echo ${v}", "jq -n --arg v ${v}x '$v'", "curl -sS --max-time 1 file:///${v}",
  "read -r x <<END\n${v}\nEND\necho \"$x\"", "if echo ${v}; then echo a; else echo b; fi",
  "{ echo ${v}; } 2>&1",
  "(echo ${v}) && echo x", "echo x${v} | sort -- ", "exit x${v}", "kill -0 x${v}", "sleep x${v}",
  "date -d x${v}", "cd ./${v}",
]
