runbook: zookeeper/check-settings
summary: Check that a server has the settings that all other members have. With others it may drop nodes, or refuse requests when it leads.
inputs:
  node: { type: node, help: the server that starts }
  runs: { type: bool, default: false, help: whether to take the Java properties from the processes }

steps:
  # belay: allow lost-answer because the steps `known` and `same` need an answer from it and from one other member
  read:                                     # without places, tuning and monitoring. A value may be a password
    diagnose: Read zoo.cfg and the Java properties of the servers
    at: ["${node}", "healthy - ${node}"]
    max_failures: 100%                      # a member that has failed since must not keep this one from starting
    run: |
      own=$(properties) && java=$(if [ ${runs} = true ]; then running_options | own_properties; else java_properties; fi) || exit
      { printf '%s\n' "$java"; printf '%s\n' "$own" | sed '/^\s*jute[.]/d'; } |
        sed -E 's/^-D(zookeeper[.])?//; s/[[:space:]\\]//g; /^(extendedTypesEnabled|emulate353TTLNodes)=/ { /=true$/I !d; }' | grep -E '^[[:alnum:]_][[:alnum:]_.-]*=' |
        sed -E 's/^(secureClientPort|observerMasterPort|kerberos.remove\w+)=/\1 =/; s/^(java.security.auth.login.config)=.*/\1=set/' |    # the blank keeps them: they switch a feature on
        grep -viE '^((server|admin|autopurge|metricsProvider|jmx|4lw|root|log)[.][^=]*|ssl[.][^=]*password|[^=]*(dir|file|port|address|location|principal|threads)|peerType|standaloneEnabled|snapCount|preAllocSize)=' |
        while IFS== read -r name value; do
          case $name in
            jute.maxbuffer) printf '%s=%d\n' "$name" "$value" || exit ;;
            leaderServes) echo "$name=$value" ;;
            quorum.auth.*RequireSasl) echo "$name=$value" | sed 's/=true$/=true/I' ;;
            *) echo "$name=$(printf %s "$value" | sha256sum | cut -c 1-6)" ;;
          esac
        done
    parse: keys
    out: { values: . }

  known:
    diagnose: Another member has answered
    when: $before.agreed and ($before.members | any(.healthy and .name != $inputs.node.name))
    expect: any($steps.read.nodes[]?; .node != $inputs.node.name)
    otherwise: '"belay could not read the settings of any other member"'

  compare:                                  # a restart is how a member gets new settings. It must only keep those that its data needs
    diagnose: Compare them
    out:
      names: |
        ($steps.read.nodes[] | select(.node == $inputs.node.name).values) as $own | [$steps.read.nodes[] | select(.node != $inputs.node.name).values] as $others
        | if $before.members | any(.name == $inputs.node.name) then ["extendedTypesEnabled", "emulate353TTLNodes"] - ($own | keys)
            + ["leaderServes" | select($own[.] == "no")]
            + ["jute.maxbuffer" | select([$own, $others[] | .["jute.maxbuffer"] // "1048575" | tonumber] | .[0] < (.[1:] | min))]
          else [$own, $others[] | keys[]] | unique end
        | map(select(. as $name | $others != [] and ($others | all(.[$name] != $own[$name])))) - ($inputs.node.may_differ | [splits("[, ]")])

  same:
    diagnose: ${node} has the settings of the members
    expect: $steps.compare.names == []
    otherwise: |
      if $steps.compare.names == null then "belay could not read the settings of \($inputs.node.name)" else
      "\($inputs.node.name) has other settings than the members: \($steps.compare.names | join(", ")). Make them equal, or name them in the variable may_differ of the inventory"
      + if $steps.compare.names | any(startswith("jute")) then ". jute.maxbuffer works only as a Java property (-D)" else "" end end

  buffer:                                   # a tool may have changed the files of all members
    diagnose: It could read the largest node that the members accept now
    when: $inputs.node.may_differ | contains("jute.maxbuffer") | not
    expect: |
      ([$steps.read.nodes[]? | select(.node == $inputs.node.name)][0].values["jute.maxbuffer"] // "1048575" | tonumber) >= ([$before.members[].buffer | values] | min // 0)
    otherwise: '"The members run with a higher jute.maxbuffer than the files of \($inputs.node.name) have. Raise it, or name it in the variable may_differ of the inventory"'

  required:                                 # they reject each other only in an election
    diagnose: If a server requires SASL, each other one logs in
    expect: |
      [$steps.read.nodes[]? | select(.values != null)] | [.[] | select(.values["quorum.auth.serverRequireSasl"] == "true").node] as $strict
      | all($strict - [.node] == [] or .values["quorum.auth.learnerRequireSasl"] == "true")
    otherwise: |
      "\([$steps.read.nodes[] | select(.values["quorum.auth.serverRequireSasl"] == "true").node] | join(", ")) would reject the others in an election. "
      + "Restart all members with quorum.auth.learnerRequireSasl=true first, and only then with serverRequireSasl"

  # belay: allow lost-answer because the step `heard` needs an answer from each server that has answered before
  logins:                                   # a server checks the passwords of all others only when it leads
    diagnose: Read short digests of the passwords for SASL
    when: any($steps.read.nodes[]?; .values["quorum.auth.enableSasl"] != null or .values["java.security.auth.login.config"] != null and ($before.members | all(.name != $inputs.node.name)))
    at: ["${node}", "healthy - ${node}"]
    max_failures: 100%
    run: |
      lines=$(java_properties && properties) || exit
      file=$(tls_file -Djava.security.auth.login.config) && server=$(setting quorum.auth.server.saslLoginContext) && learner=$(setting quorum.auth.learner.saslLoginContext) || exit
      [ -n "$file" ] || exit 0
      is_on quorum.auth.enableSasl || server=none learner=none
      clients=$(tls_setting sasl.serverconfig)
      found=$(as_server perl -0777 -e 'open(FILE, "<", shift) or die "cannot read its file for JAAS: $!\n"; $_ = <FILE>; s{("(?:\\.|[^"])*")|/\*.*?\*/|//[^\n]*}{$1}gs;
        sub options { /\b\Q$_[0]\E\s*\{((?:"(?:\\.|[^"])*"|[^}])*)/ ? $1 =~ /([\w.-]+)\s*=\s*(?|"((?:\\.|[^"])*)"|([^\s;]+))/g : () }
        %server = options($ARGV[0]); %learner = options($ARGV[1]); %clients = options($ARGV[2]);
        print join(" ", "clients", map { "$_=$clients{$_}" } sort grep /^user_/, keys %clients), "\n";
        print "sends user_$learner{username} $learner{password}\n" if exists $learner{password};
        print "accepts $_ $server{$_}\n" for grep /^user_/, keys %server' "$file" "$${server:-QuorumServer}" "$${learner:-QuorumLearner}" "$${clients:-Server}") || exit
      [ -z "$found" ] || printf '%s\n' "$found" | while read -r kind login; do echo "$kind $(printf %s "$login" | sha256sum | cut -c 1-6)"; done
    out: { clients: '[scan("clients (.+)")[0]]', sends: '[scan("sends (.+)")[0]]', accepts: '[scan("accepts (.+)")[0]]' }

  heard:
    diagnose: Each server that has shown its settings has shown these too
    when: any($steps.read.nodes[]?; .values["quorum.auth.enableSasl"] != null or .values["java.security.auth.login.config"] != null and ($before.members | all(.name != $inputs.node.name)))
    expect: '[$steps.read.nodes[] | select(.values != null).node] - [$steps.logins.nodes[]? | select(.sends != null).node] == []'
    otherwise: |
      [$steps.read.nodes[] | select(.values != null).node] - [$steps.logins.nodes[]? | select(.sends != null).node]
      | "belay could not read the file for JAAS on \(join(", ")). Check that ZooKeeper's user can read it"

  accepts:
    diagnose: It accepts the password of each other member
    expect: |
      [$steps.logins.nodes[]? | select(.node != $inputs.node.name).sends[]] as $sent
      | all($steps.logins.nodes[]?; .node != $inputs.node.name or .sends + .accepts == [] or $sent - .accepts == [])
    otherwise: '"As the leader, \($inputs.node.name) would reject other members. Correct the section QuorumServer in its file for JAAS"'

  clients:
    diagnose: If it is new, it accepts the clients that a member accepts
    when: any($steps.read.nodes[]?; .values["java.security.auth.login.config"] != null) and ($before.members | all(.name != $inputs.node.name)) and ($inputs.node.may_differ | contains("java.security.auth.login.config") | not)
    expect: |
      [$steps.logins.nodes[]?] | (map(select(.node == $inputs.node.name))[0].clients as $own | any(.node != $inputs.node.name and .clients == $own))
    otherwise: '"\($inputs.node.name) has other users or passwords for clients than the members, or none of them has answered. Check the section Server in its file for JAAS"'
