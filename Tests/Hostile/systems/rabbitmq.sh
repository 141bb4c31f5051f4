# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh reads the variables, and `belay` sets `code`
service=rabbitmq-server
last_act=leave.aside

# RabbitMQ declares no queue while a member hangs, so the queues exist before any fault.
start() {
  lab 3 "$1"
  spares=(n4 n5 n6)
  on n1 "$ctl set_policy mirrors ^mirrored '{\"ha-mode\":\"all\",\"ha-promote-on-shutdown\":\"always\"}'"
  client n1 "[c.queue_declare(name, durable=True, arguments={'x-queue-type': kind}) for name, kind in
    (('orders', 'quorum'), ('probe', 'quorum'), ('events', 'stream'), ('mirrored', 'classic'))]"
}

ctl='/usr/sbin/rabbitmqctl -q'

# client NODE PYTHON: `c` is a channel with confirmations.
client() {
  on "$1" "timeout 20 python3 -u - <<'END'
import os, pika
c = pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1')).channel()
c.confirm_delivery()
def publish(queue, count):
    for number in range(count):
        c.basic_publish('', queue, b'%d' % number, pika.BasicProperties(delivery_mode=2), mandatory=True)
def count(queue, **arguments):
    reader, seen = c.connection.channel(), set()
    reader.basic_qos(prefetch_count=1000)
    for _, _, body in reader.consume(queue, arguments=arguments, inactivity_timeout=3):
        if body is None or seen.add(body) or len(seen) == 100:
            break
    return len(seen)
$2
# A clean end would reject the unread messages, and streams do not allow that.
os._exit(0)
END"
}

serving() {
  local node
  for node in n2 n1 n3 n4 n5 n6; do on $node 'nc -z 127.0.0.1 5672' 2>/dev/null && echo $node && return; done
}

write_data() { client n1 "[publish(queue, 100) for queue in ('orders', 'events', 'mirrored')]"; }
data_is_whole() {
  prints '100 100 100' client "$(serving)" "print(count('orders'), count('events', **{'x-stream-offset': 'first'}), count('mirrored'))"
}
takes_writes() { client "$(serving)" "publish('probe', 1)"; }
member_count() { on "$(serving)" "$ctl eval 'length(rabbit_nodes:all_running()).'"; }
leader() { echo n1; }
follower() { echo n3; }
copy_of_orders() { on "$2" "$ctl eval 'sys:$1(list_to_atom(\"%2F_orders\")).'"; }
hold_back() { copy_of_orders suspend "$1"; }
let_go() { copy_of_orders resume "$1"; }
break_questions() { on "$1" 'ln -s /bin/false /usr/local/bin/erl_call && ln -s /bin/false /usr/local/bin/rabbitmqctl'; }
lose_quorum() { on n3 "systemctl stop $service" && on n2 "systemctl stop $service"; }
recover_all() { words=(recover n1 'n2,n3' --confirm 'go on with n1 alone and lose what only n2,n3 have'); }

write_invoices() { client "$1" "c.queue_declare('invoices', durable=True); publish('invoices', 100)"; }
has_invoices() { eventually 30 prints 100 client n1 "print(count('invoices'))"; }
copies() { on "$(serving)" "$ctl -s list_queues name members" | grep "^$1" | grep -o 'n[0-9]' | sort | xargs; }

case_queue_on_a_stopped_node() {
  start 1
  write_data
  write_invoices n3
  on n3 "systemctl stop $service"
  belay 4 remove-node n3 --yes
  says 'queue invoices'
  on n3 "systemctl start $service"
  has_invoices
  client n3 "c.queue_declare('single', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1})"
  belay 4 replace-node n3 --with n4 --yes
  says 'queue invoices'
  on n3 "systemctl stop $service"
  belay 4 remove-node n3 --yes
  belay 0 remove-node n3 --yes --confirm "$(grep -o "confirm 'discard[^']*" <<<"$said" | head -n 1 | cut -d "'" -f 2)"
  is_whole 2
  prints 'events mirrored orders probe' eval "on n1 '$ctl -s list_queues name' | sort | xargs"
}

case_stream_follows_replacements() {
  start 2
  client n1 "c.queue_declare('empty', durable=True, arguments={'x-queue-type': 'stream'})"
  write_data
  belay 0 replace-node n1 --with n4 --yes
  inventory_says n1 spare
  inventory_says n4 member
  # RabbitMQ adds no copy to a stream with a copy that is 10 s behind.
  fault n2 stop-host
  eventually 120 prints 2 eval "on n3 \"$ctl eval 'length(nodes()) + 1.'\""
  client n3 "publish('events', 1)"
  belay 7 replace-node n2 --with n5 --yes
  is_whole 3
  prints 'n3 n4 n5' copies events
  prints 'n3 n4 n5' copies empty
  prints 'n3 n4 n5' copies orders
}

case_rollback_of_a_node_with_a_queue() {
  start 1
  write_data
  belay 0 add-node n4 --yes
  write_invoices n4
  belay 0,4,6 rollback last --yes
  has_invoices
  says 'queue invoices'
  prints 'n1 n2 n3 n4' copies orders
  client n4 "c.queue_delete('invoices')"
  belay 0 rollback last --yes
  is_whole 3
  prints 'n1 n2 n3' copies events
}

case_mirrors_in_a_rolling_restart() {
  start 0
  client n1 "c.queue_declare('empty', durable=True, arguments={'x-queue-type': 'stream'})"
  write_data
  belay 0 rolling-restart --yes
  is_whole 3
  # The master is the only copy with the messages.
  on n1 "$ctl set_policy late ^late '{\"ha-mode\":\"exactly\",\"ha-params\":1}'"
  client n1 "c.queue_declare('late', durable=True); publish('late', 100)"
  on n1 "$ctl set_policy late ^late '{\"ha-mode\":\"all\",\"ha-promote-on-shutdown\":\"always\"}'"
  belay 4 restart-node n1 --yes
  says 'queue late'
  prints 100 client n1 "print(count('late'))"
}

case_no_listener() {
  start 0
  belay 0 status
  on n2 "rabbitmqctl -q eval 'rabbit_networking:stop_tcp_listener(5672).'"
  belay 4 status
  says 'no listener for clients'
  on n2 'systemctl restart rabbitmq-server'
  belay 0 restart-node n3 --yes
}

case_wrong_data_dir() {
  start 0
  sed -i 's|^    vars: {}|    vars: { data_dir: /srv/rabbitmq }|' "$BELAY_INVENTORY"
  belay 4 remove-node n3 --yes
  says /var/lib/rabbitmq/mnesia
  prints 3 member_count
}

case_recover_needs_the_function_of_the_vendor() {
  start 0
  client n1 "c.queue_delete('events')"
  client n1 "publish('mirrored', 100)"
  lose_quorum
  on n2 'rm -r /var/lib/rabbitmq/mnesia'
  on n3 'rm -r /var/lib/rabbitmq/mnesia'
  recover_all
  belay 4 "${words[@]}" --yes
  says force_shrink_member_to_current_member
  prints 'n1 n2 n3' eval "on n1 \"$ctl eval 'mnesia:system_info(db_nodes).'\" | grep -o 'n[0-9]' | sort | xargs"
}

case_recover_after_a_deleted_stream() {
  lab 3 0
  client n1 "c.queue_declare('events', durable=True, arguments={'x-queue-type': 'stream'}); c.queue_delete('events')"
  on n1 "$ctl -s list_queues name | xargs -rn 1 $ctl delete_queue"
  lose_quorum
  for node in n2 n3; do on $node 'rm -r /var/lib/rabbitmq/mnesia'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'the stream coordinator'
}

case_drain_them_all() {
  lab 3 0
  on n1 "$ctl -s list_queues name | xargs -rn 1 $ctl delete_queue"
  belay 0 run rabbitmq/drain-node n1 --yes
  belay 0 run rabbitmq/drain-node n2 --yes
  belay 4 run rabbitmq/drain-node n3 --yes
  says 'last member that takes writes'
  on n3 'nc -z 127.0.0.1 5672'
  on n3 '/usr/sbin/rabbitmq-upgrade drain'
  belay 4 status
  says 'no member takes writes'
}

case_virtual_host_fails_at_the_next_start() {
  lab 3 0
  on n1 "$ctl add_vhost app"
  # shellcheck disable=SC2016 # the node expands it
  on n1 'cd "$(dirname "$(grep -lx app /var/lib/rabbitmq/mnesia/*/msg_stores/vhosts/*/.vhost)")" && chown -R root: . && chmod 700 .'
  belay 4 rolling-restart --yes
  says 'cannot write the messages of the virtual host app'
  on n1 "systemctl restart $service"
  belay 4 status
  says 'virtual host app is stopped'
  on n2 '/usr/sbin/rabbitmq-diagnostics -q check_virtual_hosts'
}

# declare_before_the_removal NODE OLD: the queue comes after the guard has looked.
declare_before_the_removal() {
  on "$1" "cat > /usr/local/bin/rabbitmqctl <<'END' && chmod +x /usr/local/bin/rabbitmqctl
#!/bin/sh
case \$* in *Given*) /usr/sbin/rabbitmqctl -n rabbit@$2 eval 'rabbit_amqqueue:declare(rabbit_misc:r(<<\"/\">>, queue, <<\"late\">>), true, false, [], none, <<\"x\">>).' >/dev/null ;; esac
exec /usr/sbin/rabbitmqctl \"\$@\"
END"
}

case_queue_during_a_removal() {
  lab 4 0
  declare_before_the_removal n1 n4
  belay 7 remove-node n4 --yes
  says 'a queue that the plan does not name'
  on n1 "$ctl list_queues name" | grep -x late
}

# The new node copies `solo`, so the operator has given up no queue.
case_queue_during_a_replacement() {
  lab 3 1
  client n3 "c.queue_declare('solo', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1})"
  for node in n1 n2 n4; do declare_before_the_removal $node n3; done
  belay 5,6,7 replace-node n3 --with n4 --yes
  says 'a queue that the plan does not name'
  on n1 "$ctl list_queues name" | grep -x late
}

case_recover_with_a_removed_node_in_the_inventory() {
  lab 4 0
  belay 0 remove-node n4 --yes
  lose_quorum
  on n3 'rm -r /var/lib/rabbitmq/mnesia'
  belay 4 recover n1 n2,n3,n4 --yes --confirm 'go on with n1 alone and lose what only n2,n3,n4 have'
  says 'are a majority'
}

case_partition_while_all_run() {
  start 0
  for node in n1 n2; do fault n3 drop-from $node; fault $node drop-from n3; done
  on n3 "$ctl eval '[erlang:disconnect_node(N) || N <- nodes()].'"
  for node in n1 n2; do on $node "$ctl eval 'erlang:disconnect_node(rabbit@n3).'"; done
  belay 4 status
  says 'does not reach'
  belay 4 plan remove-node n1
  says 'do not reach each other'
}

case_classic_queue_and_missing_plugin() {
  start 1
  client n3 "c.queue_declare('invoices', durable=True)"
  belay 4 restart-node n3 --yes
  says 'queue invoices'
  for node in n1 n2 n3; do on $node 'rabbitmq-plugins -q enable rabbitmq_consistent_hash_exchange'; done
  belay 4 add-node n4 --yes
  says 'enable --offline rabbitmq_consistent_hash_exchange'
}

case_rollback_keeps_three_copies() {
  start 1
  belay 0 add-node n4 --yes
  client n4 "c.queue_declare('three', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 3})"
  belay 0 rollback last --yes
  prints 'n1 n2 n3' copies three
}

case_new_node_with_an_alarm() {
  start 1
  write_data
  on n4 'echo disk_free_limit.absolute = 9000GB >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 add-node n4 --yes
  says 'less free disk space'
  on n4 "sed -i 's/^disk_free_limit.*9000GB/vm_memory_high_watermark.absolute = 20MB/' /etc/rabbitmq/rabbitmq.conf"
  belay 5 add-node n4 --yes
  says 'it has a memory alarm'
  is_whole 3
}

case_limits_that_are_not_saved() {
  start 0
  belay 0 plan restart-node n3
  on n3 "$ctl set_disk_free_limit 1MB && $ctl set_vm_memory_high_watermark 0.9"
  belay 4 plan restart-node n3
  says 'disk_free_limit, vm_memory_high_watermark'
}

case_restart_and_alarms() {
  start 0
  client n3 "c.queue_declare('invoices', durable=True)"
  on n3 "$ctl set_vm_memory_high_watermark absolute 20MB"
  belay 4 restart-node n3 --yes
  says classic_queues
  on n3 "$ctl set_vm_memory_high_watermark 0.4"
  on n1 'echo disk_free_limit.absolute = 500GB >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 restart-node n1 --yes
  says 'disk_free_limit.absolute = 500GB'
  on n2 'systemctl stop rabbitmq-server && rm -r /var/lib/rabbitmq/mnesia/*'
  belay 4 restart-node n2 --yes
  says 'n2 has no data'
}

case_closed_to_clients() {
  start 1
  on n4 'echo disk_free_limit.absolute = 500GB >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 add-node n4 --yes
  says 'less free disk space'
  for node in n1 n2 n3; do on $node 'echo listeners.tcp.1 = 127.0.0.1:5672 >> /etc/rabbitmq/rabbitmq.conf'; done
  belay 6,7 rolling-restart --yes --set patience=1m
  says 'only on localhost'
  on n1 "nc -z $(address n3) 5672"
  on n2 "$ctl eval 'sys:suspend(ra_log_wal).'"
  belay 4 status
  says 'disk may hang'
}

case_start_that_changes_the_whole_cluster() {
  start 1
  on n3 "echo '  disk_free_limit.absolute = 9000GB' >> /etc/rabbitmq/rabbitmq.conf && echo load_definitions = /etc/old.json >> /etc/rabbitmq/rabbitmq.conf"
  belay 4 restart-node n3 --yes
  says 'less free disk space'
  says 'With load_definitions'
  on n4 'echo [rabbitmq_mqtt]. > /etc/rabbitmq/enabled_plugins'
  belay 4 add-node n4 --yes
  says 'disable --offline rabbitmq_mqtt'
  on n4 'echo load_definitions = /etc/old.json >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 add-node n4 --yes
  says 'With load_definitions'
}

case_copies_that_only_seem_to_run() {
  start 0
  write_invoices n2
  belay 0 status
  on n2 'iptables -I INPUT -p tcp --dport 6000:6500 -j DROP'
  write_data
  belay 4 restart-node n3 --yes
  says 'stream events: 1 healthy of 3'
  on n2 "chmod 000 /var/lib/rabbitmq/mnesia/*/msg_stores/vhosts/*/queues && $ctl eval '
    [exit(amqqueue:get_pid(Q), kill) || Q <- rabbit_amqqueue:list(), element(4, amqqueue:get_name(Q)) == <<\"invoices\">>].'"
  eventually 30 eval "$program status | grep 'invoices has crashed'"
}

case_recover_restarts_the_last_node() {
  lab 2 0
  local words=(recover n2 n1 --yes --confirm 'go on with n2 alone and lose what only n1 have')
  on n1 "systemctl stop $service"
  on n1 'mv /var/lib/rabbitmq/mnesia /var/lib/rabbitmq/away'
  on n2 'echo "[{rabbit, [{load_definitions, \"/etc/old.json\"}]}]." > /etc/rabbitmq/advanced.config'
  belay 4 "${words[@]}"
  says 'load_definitions in advanced.config'
  on n2 'rm /etc/rabbitmq/advanced.config; echo vm_memory_high_watermark.absolute = 2048 >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 "${words[@]}"
  says '2048 bytes'
  on n2 'sed -i s/2048/2GB/ /etc/rabbitmq/rabbitmq.conf'
  belay 0 plan recover n2 n1
  on n1 "mv /var/lib/rabbitmq/away /var/lib/rabbitmq/mnesia && systemctl start $service"
  on n2 "$ctl stop_app && $ctl change_cluster_node_type ram && $ctl start_app"
  fault n1 stop-host
  belay 4 "${words[@]}"
  says 'is a RAM node'
  write_invoices n2
}

case_what_a_restart_would_drop() {
  start 0
  on n1 'rabbitmq-plugins -q enable rabbitmq_consistent_hash_exchange'
  belay 0 plan restart-node n1
  on n1 'echo "[]." > /etc/rabbitmq/enabled_plugins'
  belay 4 restart-node n1 --yes
  says 'It runs rabbitmq_consistent_hash_exchange,'
  on n2 "sed -i '1i disk_free_limit.relative = 1000.0' /etc/rabbitmq/rabbitmq.conf"
  belay 4 restart-node n2 --yes
  says disk_free_limit.relative
  on n2 'printf "MNESIA_BASE=/var/lib/rabbitmq/%s\n" mnesia new >> /etc/rabbitmq/rabbitmq-env.conf'
  belay 4 restart-node n2 --yes
  says 'has no data'
  client n3 "c.queue_declare('mirrored-jobs', durable=True, auto_delete=True); publish('mirrored-jobs', 5)
c.basic_consume('mirrored-jobs', lambda *_: None); print('consumes'); c.connection.sleep(19)" > consumer &
  eventually 15 grep -q consumes consumer
  belay 4 restart-node n3 --yes
  says 'deletes queue mirrored-jobs'
}

case_lower_memory_limit_and_a_transient_mirror() {
  start 0
  on n2 'sed -i s/200MB/100MB/ /etc/rabbitmq/rabbitmq.conf'
  belay 4 restart-node n2 --yes
  says 'It uses'
  client n3 "c.queue_declare('mirrored-jobs', auto_delete=True); publish('mirrored-jobs', 5)
c.basic_consume('mirrored-jobs', lambda *_: None); print('consumes'); c.connection.sleep(19)" > consumer &
  eventually 15 grep -q consumes consumer
  belay 4 restart-node n3 --yes
  says 'deletes queue mirrored-jobs'
}

case_alarm_ports_and_the_last_two() {
  start 1
  on n2 "$ctl set_vm_memory_high_watermark absolute 50MB"
  belay 4 add-node n4 --yes
  says 'would block the consumers'
  on n2 "$ctl set_vm_memory_high_watermark absolute 200MB"
  eventually 30 takes_writes
  on n3 'echo listeners.tcp.default = 5673 >> /etc/rabbitmq/rabbitmq.conf'
  belay 6 restart-node n3 --yes
  says 'does not listen on port 5672'
  belay 0 remove-node n3 --yes
  belay 4 remove-node n2 --yes
  says 'all streams would stop'
}

case_new_node_with_its_own_disk_and_port() {
  start 1
  local data=/var/lib/rabbitmq/mnesia file=/etc/rabbitmq/rabbitmq.conf
  on n4 "mkdir -p $data && mount -t tmpfs -o size=300m data $data && chown rabbitmq: $data && echo disk_free_limit.absolute = 500MB >> $file"
  belay 4 add-node n4 --yes
  says 'less free disk space'
  on n4 "sed -i 's/.*500MB/listeners.tcp.default = 5673/' $file"
  belay 5 add-node n4 --yes
  says 'does not listen on port 5672'
}

case_rolling_restart_that_closes_the_port() {
  start 0
  local node file=/etc/rabbitmq/rabbitmq.conf
  on n1 "echo total_memory_available_override_value = 90MB >> $file"
  belay 4 rolling-restart --yes
  says 'would be 90000000 bytes'
  for node in n1 n2 n3; do on "$node" "sed -i /^total_memory/d $file; echo listeners.tcp.default = 5680 >> $file"; done
  belay 6 rolling-restart --yes
  says 'does not listen on port 5672'
  takes_writes
}

case_client_reaches_the_spare_before_it_joins() {
  start 1
  eventually 200 client n4 "c.queue_declare('orders', durable=True, arguments={'x-queue-type': 'quorum'}); publish('orders', 100)" 2>/dev/null &
  belay 0 add-node n4 --yes
  wait $!
  prints 100 client n1 "print(count('orders'))"
  prints / on n4 "$ctl -s list_vhosts"
  prints '{ok,<<"/">>}' on n4 "$ctl eval 'application:get_env(rabbit, default_vhost).'"
}

case_limits_that_a_restart_would_hit() {
  start 0
  on n2 "printf 'disk_free_limit.absolute\t= 9000GB\n' >> /etc/rabbitmq/rabbitmq.conf"
  belay 4 restart-node n2 --yes
  says 9000GB
  client n3 "c.queue_declare('jobs', durable=True, arguments={'x-queue-type': 'quorum', 'x-delivery-limit': 1}); publish('jobs', 5)
c.basic_consume('jobs', lambda *_: None); print('consumes'); c.connection.sleep(19)" > consumer &
  eventually 15 grep -q consumes consumer
  belay 4 restart-node n3 --yes
  says 'drop messages of queue jobs'
  on n3 "systemctl stop $service && sed -i s/200MB/101MB/ /etc/rabbitmq/rabbitmq.conf"
  belay 4 restart-node n3 --yes
  says 'n3 would have a limit'
}

case_spare_that_ignores_the_virtual_host_of_its_join() {
  start 1
  on n4 "mkdir -p /etc/systemd/system/$service.service.d &&
    printf '[Service]\nUnsetEnvironment=RABBITMQ_DEFAULT_VHOST\n' > /etc/systemd/system/$service.service.d/own.conf && systemctl daemon-reload"
  belay 5 add-node n4 --yes
  says 'it ignores RABBITMQ_DEFAULT_VHOST'
  prints 3 member_count
}

case_included_definitions_and_a_queue_that_is_polled() {
  start 1
  on n2 "cd /etc/rabbitmq && echo 'load_definitions = /etc/rabbitmq/old.json' > site.conf && echo 'include site.conf' >> rabbitmq.conf"
  belay 4 restart-node n2 --yes
  says 'With load_definitions'
  on n1 "echo \"SERVER_START_ARGS='-rabbit load_definitions \\\"/etc/old.json\\\"'\" >> /etc/rabbitmq/rabbitmq-env.conf"
  belay 4 restart-node n1 --yes
  says 'With load_definitions in'
  on n1 'sed -i /START_ARGS/d /etc/rabbitmq/rabbitmq-env.conf'
  on n4 "echo 'cluster_partition_handling = pause_if_all_down' >> /etc/rabbitmq/rabbitmq.conf"
  belay 4 add-node n4 --yes
  says 'does not support pause_if_all_down'
  client n3 "c.queue_declare('jobs', durable=True, arguments={'x-queue-type': 'quorum', 'x-expires': 50000}); publish('jobs', 5)
c.basic_get('jobs'); print('polls'); c.connection.sleep(19)" > consumer &
  eventually 15 grep -q polls consumer
  belay 4 restart-node n3 --yes
  says 'drop messages of queue jobs'
}

case_alarm_of_a_new_node_with_one_of_two_copies() {
  start 1
  client n1 "c.queue_declare('single', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1}); publish('single', 100)"
  killed_after 'ok  *grow' add-node n4 --yes
  on n4 "$ctl set_disk_free_limit 9000GB"
  belay 0,5 rollback last --yes
  prints 3 member_count
  eventually 30 takes_writes
  prints 100 client n1 "print(count('single'))"
}

case_rolling_restart_with_a_login_that_lacks_its_plugin() {
  start 0
  local node count=0
  for node in n1 n2 n3; do on $node "echo 'auth_backends.1 = ldap' >> /etc/rabbitmq/rabbitmq.conf"; done
  belay 6,7 rolling-restart --yes --set patience=60s
  says 'clients cannot log in'
  for node in n1 n2 n3; do ! client $node pass 2>/dev/null || count=$((count + 1)); done
  [ $count = 2 ]
}

case_what_a_restart_would_change_or_drop() {
  start 0
  on n3 'hostname n3-prod'
  belay 4 restart-node n3 --yes
  says 'as rabbit@n3-prod and not'
  on n3 "hostname n3; echo 'CONFIG_FILE=\${PLACE}/prod.conf' >> /etc/rabbitmq/rabbitmq-env.conf"
  belay 4 restart-node n3 --yes
  says 'cannot tell which files'
  on n3 'sed -i /PLACE/d /etc/rabbitmq/rabbitmq-env.conf'
  client n3 "for name, limit in (('small', {'x-max-length-bytes': 99}), ('brief', {'x-message-ttl': 9000000}), ('short', {'x-max-length': 10})):
    c.queue_declare(name, durable=True, arguments={'x-queue-type': 'quorum', **limit}); c.basic_consume(name, lambda *_: None); publish(name, 20)
if os.fork() == 0: import time; os.setsid(); os.close(1); os.close(2); time.sleep(100)"
  eventually 30 on n3 "$ctl list_queues | grep 'short.20'"
  belay 4 restart-node n3 --yes
  says 'may drop the messages'
  for queue in small brief short; do says "queue $queue"; done
  on n3 "echo 'listeners.tcp.default = 127.0.1.1:5672' >> /etc/rabbitmq/rabbitmq.conf && systemctl restart $service"
  belay 4 status
  says 'only on localhost'
}

case_mirror_that_is_too_large_to_fill() {
  start 0
  on n1 "$ctl set_policy mirrors ^mirrored '{\"ha-mode\":\"all\",\"queue-mode\":\"lazy\"}'"
  for _ in {1..10}; do client n1 "[c.basic_publish('', 'mirrored', b'x' * 1000000, pika.BasicProperties(delivery_mode=2)) for _ in range(30)]"; done
  on n1 "$ctl force_gc && $ctl set_vm_memory_high_watermark absolute 330MB"
  eventually 60 takes_writes
  belay 4 restart-node n3 --yes
  says 'Lower ha-sync-batch-size'
  belay 0,5,6 restart-node n3 --yes --override mirror_batch --because 'a test' --set patience=90s
  eventually 60 takes_writes
}

case_copies_that_do_not_fit() {
  lab 4 0
  client n1 "c.queue_declare('big', durable=True, arguments={'x-queue-type': 'stream', 'x-initial-cluster-size': 3})
[c.basic_publish('', 'big', b'x' * 1000000) for _ in range(30)]"
  local node
  for node in n2 n3 n4; do leave_room $node 20000000; done
  belay 4 remove-node n1 --yes
  says 'has no room above its disk_free_limit'
  for node in n2 n3 n4; do on $node "$ctl set_disk_free_limit 50MB"; done
  belay 0 remove-node n1 --yes
  prints 3 member_count
}

case_node_of_a_paused_removal_joins_again() {
  lab 3 0
  echo '  broken: { verify: It fails, at: n1, run: "false", within: 1s }' >>runbooks/rabbitmq/remove-node.yaml
  belay 7 remove-node n3 --yes
  inventory_says n3 spare
  belay 0 add-node n3 --yes
  inventory_says n3 member
  belay 0 plan restart-node n2
}

case_rolling_restart_that_moves_the_listeners() {
  start 0
  local node count=0
  for node in n1 n2 n3; do on $node "ip address add 192.0.2.1/32 dev lo && echo 'listeners.tcp.default = 192.0.2.1:5672' >> /etc/rabbitmq/rabbitmq.conf"; done
  belay 6,7 rolling-restart --yes
  says 'listens only on 192.0.2.1 port 5672'
  for node in n1 n2 n3; do ! client $node pass 2>/dev/null || count=$((count + 1)); done
  [ $count = 2 ]
}

case_upgrade_that_does_not_start() { upgrade_that_does_not_start rabbitmq-server; }

# leave_room NODE BYTES
leave_room() {
  on "$1" "$ctl eval 'rabbit_disk_monitor:set_min_check_interval(900000), rabbit_disk_monitor:set_max_check_interval(900000),
    rabbit_disk_monitor:set_disk_free_limit(1), rabbit_disk_monitor:set_disk_free_limit(rabbit_disk_monitor:get_disk_free() - $2).'"
}

case_log_and_mirrors_that_do_not_fit() {
  lab 4 0
  on n1 "$ctl set_policy two ^big '{\"ha-sync-batch-size\":2,\"ha-mode\":\"exactly\",\"ha-params\":2}'"
  client n1 "c.queue_declare('big', durable=True)
[c.basic_publish('', 'big', b'x' * 1000000) for _ in range(30)]
c.queue_declare('log', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 3})
publish('log', 1), c.basic_get('log')
[(c.basic_publish('', 'log', b'x' * 1000000), c.basic_get('log', auto_ack=True)) for _ in range(30)]"
  local node
  for node in n1 n2 n3 n4; do on $node "$ctl set_vm_memory_high_watermark absolute 1GB"; done
  belay 0 plan remove-node n1
  for node in n2 n3 n4; do
    on $node "$ctl eval 'vm_memory_monitor:set_vm_memory_high_watermark({absolute, vm_memory_monitor:get_process_memory() + 15000000}).'"
  done
  belay 4 remove-node n1 --yes
  says 'too little free memory'
  for node in n2 n3 n4; do on $node "$ctl set_vm_memory_high_watermark absolute 1GB"; done
  for node in n2 n3 n4; do leave_room $node 25000000; done
  belay 4 restart-node n1 --yes
  says 'has no room above its disk_free_limit'
  client n1 "c.queue_delete('big')"
  belay 4 remove-node n1 --yes
  says 'has no room above its disk_free_limit'
}

case_messages_held_through_another_node() {
  start 0
  client n1 "c.queue_declare('mirrored.jobs', durable=True, arguments={'x-message-ttl': 600000, 'x-dead-letter-exchange': 'gone'}); publish('mirrored.jobs', 5)"
  on n2 "systemd-run python3 -c \"import pika; c = pika.BlockingConnection().channel(); c.basic_get('mirrored.jobs'); c.connection.sleep(300)\""
  sleep 3
  belay 4 restart-node n1 --yes
  says 'mirrored.jobs may drop'
  belay 4 restart-node n2 --yes
  says 'mirrored.jobs may drop'
  belay 0 plan restart-node n3
}

case_automatic_cleanup_of_nodes() {
  lab 3 0
  on n1 "printf 'cluster_formation.node_cleanup.%s\n' 'only_log_warning = false' 'interval = 3' >> /etc/rabbitmq/rabbitmq.conf &&
    rabbitmq-plugins enable --offline rabbitmq_peer_discovery_common && systemctl restart $service"
  belay 4 restart-node n3 --yes
  says 'may remove a stopped node'
}

case_files_that_differ_from_those_that_work() {
  start 1
  on n4 'cd /etc/rabbitmq && echo stomp.default_vhost = prod >> rabbitmq.conf && echo "[{rabbit, [{max_message_size, 1000}]}]." > advanced.config'
  belay 4 add-node n4 --yes
  says 'Only n4 has advanced.config'
  says 'stomp.default_vhost = prod'
  local name
  for name in old new; do
    on n2 "cd /etc/rabbitmq && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n2 -keyout $name.key -out $name.crt && chmod 644 $name.key"
  done
  on n2 'cd /etc/rabbitmq && printf "ssl_options.%sfile = /etc/rabbitmq/%s\n" cert old.crt key old.key >> rabbitmq.conf'
  belay 0 plan restart-node n2
  on n2 'echo "[{rabbit, [{ssl_options, [{certfile, \"/etc/rabbitmq/old.crt\"}, {keyfile, \"/etc/rabbitmq/new.key\"}]}]}]." > /etc/rabbitmq/advanced.config'
  belay 4 restart-node n2 --yes
  says 'new.key is not the key of'
  on n2 'cd /etc/rabbitmq && rm advanced.config && sed -i s/old.crt/new.crt/ rabbitmq.conf'
  belay 4 rolling-restart --yes
  says 'old.key is not the key of'
  on n3 'echo QUORUM_DIR=/var/lib/rabbitmq/other >> /etc/rabbitmq/rabbitmq-env.conf'
  belay 4 restart-node n3 --yes
  says 'Correct QUORUM_DIR'
}

case_recover_with_messages_beyond_max_length() {
  lab 3 0
  on n1 "$ctl -s list_queues name | xargs -rn 1 $ctl delete_queue"
  client n1 "c.queue_declare('jobs', durable=True, arguments={'x-max-length': 10})"
  on n1 "systemd-run python3 -c \"import pika; c = pika.BlockingConnection().channel(); c.basic_consume('jobs', print); c.connection.sleep(300)\""
  sleep 3
  client n1 "publish('jobs', 50)"
  lose_quorum
  for node in n2 n3; do on $node 'rm -r /var/lib/rabbitmq/mnesia'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'jobs may drop'
}

case_dead_letter_exchange_with_another_key() {
  start 0
  client n1 "c.exchange_declare('dead', durable=True); c.queue_bind('orders', 'dead', 'other')"
  client n1 "c.queue_declare('mirrored.jobs', durable=True, arguments={'x-message-ttl': 600000, 'x-dead-letter-exchange': 'dead'}); publish('mirrored.jobs', 5)"
  on n2 "systemd-run python3 -c \"import pika; c = pika.BlockingConnection().channel(); c.basic_get('mirrored.jobs'); c.connection.sleep(300)\""
  sleep 3
  belay 4 restart-node n2 --yes
  says 'mirrored.jobs may drop'
  # An older message may have a key that no binding shows any more.
  client n1 "c.queue_bind('orders', 'dead', 'mirrored.jobs')"
  belay 4 restart-node n2 --yes
  says 'mirrored.jobs may drop'
  on n1 "$ctl set_policy key ^mirrored.jobs '{\"ha-mode\":\"all\",\"dead-letter-routing-key\":\"other\"}' --priority 9"
  belay 0 plan restart-node n2
}

case_jms_exchange_on_one_node() {
  start 0
  on n1 '/usr/sbin/rabbitmq-plugins enable rabbitmq_jms_topic_exchange'
  client n1 "c.exchange_declare('jms', 'x-jms-topic', durable=True)"
  belay 4 plan restart-node n1
  says 'keeps its exchanges on a single node'
}

case_queue_above_its_limit() {
  start 0
  client n1 "c.queue_declare('mirrored.jobs', durable=True, arguments={'x-max-length': 5, 'x-overflow': 'reject-publish'})
for _ in range(20): publish('mirrored.jobs', 1); c.basic_get('mirrored.jobs')"
  belay 4 restart-node n1 --yes
  says 'would cut queue mirrored.jobs'
  belay 0 plan restart-node n2
  on n2 "echo '[{ra, [{wal_data_dir, \"/srv/log\"}]}].' > /etc/rabbitmq/advanced.config"
  belay 4 restart-node n2 --yes
  says 'Correct wal_data_dir'
}

case_dead_letters_that_get_lost() {
  start 0
  client n1 "c.exchange_declare('dead', durable=True); c.queue_bind('orders', 'dead', 'key')
c.queue_declare('mirrored.jobs', durable=True, arguments={'x-message-ttl': 600000, 'x-dead-letter-exchange': 'dead'})
c.queue_bind('mirrored.jobs', 'amq.direct', 'key'); publish('mirrored.jobs', 5)"
  on n2 "systemd-run python3 -c \"import pika; c = pika.BlockingConnection().channel(); c.basic_get('mirrored.jobs'); c.connection.sleep(300)\""
  sleep 3
  belay 4 restart-node n2 --yes
  says 'mirrored.jobs may drop'
  client n1 "c.queue_declare('mirrored.delay', durable=True, arguments={'x-message-ttl': 500, 'x-dead-letter-exchange': ''}); c.queue_bind('mirrored.delay', 'dead', 'mirrored.jobs')"
  belay 4 restart-node n2 --yes
  says 'mirrored.jobs may drop'
}

case_dead_letters_without_a_safe_place() {
  start 0
  client n3 "c.queue_declare('due', durable=True, arguments={'x-queue-type': 'quorum', 'x-max-length': 2})"
  client n1 "for name, more in (('delay', {'x-message-ttl': 900000, 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'due'}), ('retry', {'x-delivery-limit': 9})):
    c.queue_declare(name, durable=True, arguments={'x-queue-type': 'quorum', **more}); publish(name, 5)"
  on n2 "systemd-run python3 -c \"import pika; c = pika.BlockingConnection().channel(); c.basic_get('delay'); c.basic_get('retry'); c.connection.sleep(600)\""
  sleep 6
  belay 4 restart-node n3 --yes
  says 'expire in queue delay'
  belay 4 restart-node n2 --yes
  says 'queue delay'
  says 'queue retry'
  on n1 "$ctl set_policy safe ^delay '{\"dead-letter-strategy\":\"at-least-once\",\"overflow\":\"reject-publish\"}'"
  belay 0 plan restart-node n3
}

case_dead_letters_with_their_own_expiration() {
  start 0
  client n1 "c.queue_declare('mirrored.delay', durable=True, arguments={'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'orders'})"
  belay 0 plan restart-node n1
  client n1 "c.basic_publish('', 'mirrored.delay', 'late', pika.BasicProperties(expiration='900000', delivery_mode=2))"
  belay 4 restart-node n1 --yes
  says 'expire in queue mirrored.delay'
}

case_dead_letters_by_a_policy_or_another_exchange() {
  start 0
  client n1 "c.exchange_declare('dead', durable=True, arguments={'alternate-exchange': 'amq.fanout'}); c.queue_bind('orders', 'amq.fanout')"
  client n2 "c.queue_declare('delay', durable=True, arguments={'x-queue-type': 'quorum', 'x-dead-letter-exchange': 'dead',
    'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish'}); publish('delay', 5)"
  sleep 6
  belay 0 plan restart-node n1
  on n1 "$ctl set_policy cut ^delay '{\"overflow\":\"drop-head\"}'"
  belay 4 restart-node n1 --yes
  says 'expire in queue delay'
}

case_alarm_of_a_new_node_beside_a_dead_one() {
  start 1
  on n1 "$ctl set_policy mirrors ^mirrored '{\"ha-sync-batch-size\":2,\"ha-mode\":\"exactly\",\"ha-params\":3}'"
  client n1 "[c.basic_publish('', 'mirrored', b'x' * 1000000) for _ in range(20)]"
  on n3 "systemctl stop $service"
  on n4 'cd /var/lib/rabbitmq && mkdir -p mnesia && mount -t tmpfs -o size=30m none mnesia'
  belay 4 replace-node n3 --with n4 --yes
  says 'no room above its disk_free_limit for the mirrored queues'
  on n4 'cd /var/lib/rabbitmq && umount mnesia && chown rabbitmq: mnesia'
  sed -i 's/^  grow:/  alarm: { verify: x, at: n4, run: "rabbitmqctl set_disk_free_limit 900000GB; sleep 2; false", within: 1s }\n&/' runbooks/rabbitmq/add-node.yaml
  belay 5 replace-node n3 --with n4 --yes
  prints 2 member_count
  takes_writes
}

case_mirror_that_fills_by_itself_during_an_alarm() {
  start 0
  on n1 "$ctl set_policy mirrors ^mirrored '{\"ha-mode\":\"all\",\"queue-mode\":\"lazy\",\"ha-sync-mode\":\"automatic\"}'"
  for _ in {1..10}; do client n1 "[c.basic_publish('', 'mirrored', b'x' * 1000000, pika.BasicProperties(delivery_mode=2)) for _ in range(30)]"; done
  on n1 "$ctl force_gc && $ctl set_vm_memory_high_watermark absolute 330MB"
  eventually 60 takes_writes
  belay 0,5,6 restart-node n3 --yes --override mirror_batch --because 'a test' --set patience=90s
  never_says 'leave.drain: exit status 1: an alarm began'
  eventually 60 takes_writes
}

case_recover_with_dead_letters() {
  lab 3 0
  on n1 "$ctl -s list_queues name | xargs -rn 1 $ctl delete_queue"
  client n1 "c.queue_declare('invoices', durable=True, arguments={'x-dead-letter-exchange': 'amq.fanout'}); publish('invoices', 100)"
  lose_quorum
  for node in n2 n3; do on $node 'rm -r /var/lib/rabbitmq/mnesia'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'expire in queue invoices'
  belay 0 "${words[@]}" --yes --set lose_dead_letters=true
  has_invoices
}

case_spare_with_its_own_peer_discovery() {
  lab 3 2
  on n5 "systemctl start $service"
  on n4 "cp /etc/rabbitmq/rabbitmq.conf /tmp/kept; echo cluster_formation.classic_config.nodes.9 = rabbit@n5 >> /etc/rabbitmq/rabbitmq.conf"
  belay 4 add-node n4 --yes
  says 'rabbit@n5, which runs and is no member'
  on n5 "systemctl stop $service"
  belay 0 plan add-node n4
  for setting in 'node_cleanup.only_log_warning = false' 'node_type = ram'; do
    on n4 "{ cat /tmp/kept; echo cluster_formation.$setting; } > /etc/rabbitmq/rabbitmq.conf"
    belay 4 add-node n4 --yes
    says "Only n4 has cluster_formation.$setting"
  done
}

case_held_messages_that_seem_safe() {
  start 0
  client n1 "c.queue_declare('log', durable=True, arguments={'x-queue-type': 'stream'}); c.queue_declare('other')
c.queue_declare('mirrored.jobs', durable=True, arguments={'x-message-ttl': 600000, 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'log'}); publish('mirrored.jobs', 5)"
  local channel='import pika; c = pika.BlockingConnection().channel()'
  on n2 "systemd-run python3 -c \"$channel; c.basic_get('mirrored.jobs'); c.basic_consume('other', print); c.connection.sleep(300)\""
  sleep 3
  on n1 "systemd-run python3 -c \"$channel; c.basic_qos(prefetch_count=1); c.basic_consume('mirrored.jobs', print); c.connection.sleep(300)\""
  sleep 3
  belay 4 restart-node n2 --yes
  says 'mirrored.jobs may drop'
  belay 0 plan restart-node n3
  on n3 'chmod -R a-w /var/lib/rabbitmq/mnesia/*/msg_stores'
  belay 4 status
  says 'cannot write the messages'
}

case_plugin_that_makes_a_virtual_host() {
  start 1
  local node
  for node in n1 n2 n3; do on "$node" 'rabbitmq-plugins -q enable rabbitmq_event_exchange'; done
  on n4 'rabbitmq-plugins -q enable --offline rabbitmq_event_exchange'
  belay 0 add-node n4 --yes
  prints 4 member_count
}

case_partition_that_has_healed() {
  start 0
  on n3 "$ctl eval '[erlang:disconnect_node(N) || N <- nodes()].'"
  eventually 90 eval "on n1 \"$ctl eval 'rabbit_node_monitor:partitions().'\" | grep n3"
  client n3 "c.queue_declare('invoices', durable=True); publish('invoices', 5)"
  belay 4 status
  says 'partitioned from'
  never_says '0 of 3'
  on n3 "$ctl set_disk_free_limit 9000GB"
  belay 4 status
  says 'and has a disk alarm'
  on n3 "$ctl set_disk_free_limit 50MB"
  belay 4 restart-node n3 --yes
  says 'the cluster is split'
  on n3 "systemctl stop $service"
  belay 4 restart-node n3 --yes
  says 'has stopped during a partition'
  belay 4 remove-node n3 --yes
  says 'that the others do not know'
  # The log has rotated, and then it goes to the console while an old file stays.
  on n3 'cd /var/log/rabbitmq && mv rabbit@n3.log rabbit@n3.log.0 && echo "[info] later" > rabbit@n3.log && chown rabbitmq rabbit@n3.log'
  belay 4 restart-node n3 --yes
  says 'n3 has stopped during a partition, or'
  on n3 'cd /var/log/rabbitmq && mv rabbit@n3.log.0 rabbitmq-server.log && touch -d yesterday rabbit@n3.log'
  belay 4 restart-node n3 --yes
  says 'n3 has stopped during a partition, or'
  on n3 "systemctl start $service"
  on n1 "systemctl stop $service && mkdir /root/logs && mv /var/log/rabbitmq/*.log /root/logs"
  belay 4 restart-node n1 --yes
  says 'finds no log of n1'
  on n1 'gzip -S .1.gz /root/logs/* && mv /root/logs/* /var/log/rabbitmq'
  belay 0 restart-node n1 --yes
}

case_queue_that_hangs() {
  start 0
  local queue='amqqueue:get_pid(element(2, rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"mirrored">>))))'
  on n1 "$ctl eval 'sys:suspend($queue), $queue ! emit_stats.'"
  belay 4 status
  says 'queue mirrored does not answer'
  on n1 "$ctl eval 'sys:resume($queue).'"
  belay 0 status
}

case_cookie_that_the_package_replaces() {
  start 0
  local node version cookie=/var/lib/rabbitmq/.erlang.cookie
  for node in n3 n2 n1; do on $node "systemctl stop $service && printf ABCDEFGHIJKLMNOPQRST > $cookie"; done
  for node in n1 n2 n3; do on $node "systemctl start $service"; done
  for node in n1 n2 n3; do version=$(on $node 'standin offer rabbitmq-server')+lab; done
  belay 0 rolling-upgrade --set "version=$version" --set skip=n2,n3 --set patience=2m --yes
  prints ABCDEFGHIJKLMNOPQRST on n1 "cat $cookie"
  belay 0 rollback last --yes
  prints ABCDEFGHIJKLMNOPQRST on n1 "cat $cookie"
  prints 3 member_count
}

case_new_version_without_a_plugin() {
  start 0
  local node version
  for node in n1 n2 n3; do on $node '/usr/sbin/rabbitmq-plugins enable rabbitmq_random_exchange'; done
  client n1 "c.exchange_declare('dice', 'x-random', durable=True); c.queue_bind('probe', 'dice')"
  for node in n1 n2 n3; do
    version=$(on $node "standin offer rabbitmq-server '' 'find . -name \"rabbitmq_random_exchange*\" -prune -exec rm -r {} +'")+lab
  done
  belay 5 rolling-upgrade --set "version=$version" --yes
  says 'no longer runs rabbitmq_random_exchange'
  for node in n1 n2 n3; do client $node "c.basic_publish('dice', '', b'6')"; done
}

case_expired_authority_in_the_chain() {
  start 0
  printf '[ca]\ndefault_ca=ca\ndatabase=list\nrand_serial=yes\nnew_certs_dir=.\ndefault_md=sha256\npolicy=names\nx509_extensions=more\n' > ca.conf
  printf '[names]\ncommonName=supplied\n[more]\nbasicConstraints=CA:true\n' >> ca.conf
  touch list
  openssl req -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out request
  openssl ca -batch -notext -selfsign -config ca.conf -keyfile ca.key -in request -startdate 200101000000Z -enddate 210101000000Z -out ca.pem
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n3 -CA ca.pem -CAkey ca.key -keyout key.pem -out leaf.pem
  cat key.pem leaf.pem | on n3 'cat > /etc/rabbitmq/server.pem'
  on n3 'cat > /etc/rabbitmq/ca.pem' < ca.pem
  on n3 'echo ssl_options.certfile = /etc/rabbitmq/server.pem >> /etc/rabbitmq/rabbitmq.conf'
  belay 0 plan restart-node n3
  on n3 'echo ssl_options.cacertfile = /etc/rabbitmq/ca.pem >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 plan restart-node n3
  says 'an authority of /etc/rabbitmq/server.pem'
  on n3 'cd /etc/rabbitmq && sed -i /cacertfile/d rabbitmq.conf && cat ca.pem >> server.pem'
  belay 4 plan restart-node n3
  says 'a certificate in /etc/rabbitmq/server.pem has expired'
}

case_consumer_outlives_the_master_of_a_mirrored_queue() {
  start 0
  client n1 "publish('mirrored', 300); [c.basic_get('mirrored', auto_ack=True) for _ in range(40)]"
  belay 0 restart-node n2 --yes
  belay 0 restart-node n3 --yes
  # It acknowledges 20 messages when /tmp/some exists, and all when /tmp/all does.
  on n2 "cat > /tmp/worker.py; systemd-run python3 /tmp/worker.py" <<'END'
import os, pika
c, held, done = pika.BlockingConnection().channel(), [], 0
c.basic_qos(prefetch_count=100)
c.basic_consume('mirrored', lambda _, m, p, body: held.append((m.delivery_tag, body)))
while True:
    c.connection.sleep(0.2)
    while held and (os.path.exists('/tmp/all') or os.path.exists('/tmp/some') and done < 20):
        tag, body = held.pop(0)
        print(int(body), file=open('/tmp/done', 'a'))
        c.basic_ack(tag)
        done += 1
END
  eventually 30 prints 100 on n1 "$ctl -s list_queues messages_unacknowledged | sort -n | tail -n 1"
  belay 0 plan restart-node n2
  belay 0 restart-node n1 --yes
  on n2 'touch /tmp/some'
  belay 4 restart-node n2 --yes
  says 'A mirror of queue mirrored has taken over'
  on n2 'touch /tmp/all'
  eventually 30 prints 260 on n2 'sort -u /tmp/done | wc -l'
  belay 0 plan restart-node n2
}

case_policy_that_leaves_out_the_master() {
  start 1
  write_data
  on n1 "$ctl set_policy mirrors ^mirrored '{\"ha-mode\":\"nodes\",\"ha-params\":[\"rabbit@n4\"]}'"
  belay 4 add-node n4 --yes
  says 'queue mirrored is on rabbit@n1'
  belay 4 restart-node n3 --yes
  says 'master_in_policy:'
  on n1 "$ctl set_policy mirrors ^mirrored '{\"ha-mode\":\"nodes\",\"ha-params\":[\"rabbit@n1\",\"rabbit@n4\"]}'"
  client n1 "[c.basic_publish('', 'mirrored', b'x' * 1000000) for _ in range(60)]"
  on n4 'echo vm_memory_high_watermark.absolute = 200MB >> /etc/rabbitmq/rabbitmq.conf'
  on n1 "$ctl set_vm_memory_high_watermark absolute 1GB"
  belay 4,5 add-node n4 --yes
  says 'Filling its mirrors may raise a memory alarm'
  on n4 'sed -i /watermark/d /etc/rabbitmq/rabbitmq.conf'
  belay 0 add-node n4 --yes
  is_whole 4
}

case_node_that_stopped_while_it_was_cut_off() {
  start 0
  fault n3 drop-from n1
  fault n3 drop-from n2
  eventually 150 prints 2 on n3 'grep -c net_tick_timeout /var/log/rabbitmq/rabbit@n3.log'
  eventually 90 write_invoices n3
  on n3 "systemctl stop $service"
  belay 4 plan restart-node n3
  says 'has stopped during a partition'
  on n3 "systemctl start $service && systemctl stop $service"
  fault n3 accept-all
  belay 4 restart-node n3 --yes
  says 'has stopped during a partition'
  on n3 'grep -rl invoices /var/lib/rabbitmq/mnesia'
}

case_typing_error_and_parts_that_hang() {
  start 0
  on n3 'echo heartbeat = 60s >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 restart-node n3 --yes
  says 'datatype for: heartbeat'
  on n3 'sed -i s/60s/60/ /etc/rabbitmq/rabbitmq.conf'
  belay 0 plan restart-node n3
  hold_back n1
  sleep 6
  belay 4 status
  says 'its queue orders does not answer'
  let_go n1
  on n1 "$ctl set_vhost_limits '{\"max-connections\":0}'"
  belay 4 diagnose lab
  says 'the virtual host / has max-connections 0'
  on n1 "$ctl clear_vhost_limits"
  on n2 "$ctl eval 'spawn(fun() -> erlang:suspend_process(rabbit_vhost_msg_store:vhost_store_pid(<<47>>, msg_store_persistent)), timer:sleep(90000) end).'"
  belay 4 status
  says 'its message store for / does not answer'
}

case_mqtt_and_a_ram_node() {
  lab 3 0
  on n1 'rabbitmq-plugins enable rabbitmq_mqtt'
  belay 4 remove-node n3 --yes
  says 'a Raft cluster of its own'
  on n1 "$ctl -s list_queues name | xargs -rn 1 $ctl delete_queue"
  on n3 "$ctl stop_app && $ctl change_cluster_node_type ram && $ctl start_app"
  belay 4 restart-node n2 --yes
  says 'a RAM node'
}

case_key_with_a_password_in_an_included_file() {
  lab 3 0
  on n2 'cd /etc/rabbitmq && touch more.conf && echo include /etc/rabbitmq/more.conf >> rabbitmq.conf && sleep 2 && systemctl restart rabbitmq-server &&
    openssl req -x509 -newkey rsa:2048 -passout pass:right -subj /CN=n2 -keyout own.key -out own.crt && chmod 644 own.key &&
    printf "ssl_options.%s = %s\n" certfile /etc/rabbitmq/own.crt keyfile /etc/rabbitmq/own.key password wrong > more.conf'
  belay 4 restart-node n2 --yes
  says 'cannot open /etc/rabbitmq/own.key'
  on n2 'sed -i s/wrong/right/ /etc/rabbitmq/more.conf'
  belay 0 plan restart-node n2
  on n2 'echo hartbeat = 30 >> /etc/rabbitmq/more.conf'
  belay 4 restart-node n2 --yes
  says hartbeat
}

case_federation_and_shovels() {
  start 0
  local node upstream='"uri":"amqp:///far"'
  for node in n1 n2 n3; do on $node 'rabbitmq-plugins -q enable rabbitmq_federation rabbitmq_shovel'; done
  on n1 "$ctl set_parameter federation-upstream up '{$upstream}' && $ctl set_policy --apply-to exchanges fed ^amq.fanout '{\"federation-upstream-set\":\"all\"}' &&
    $ctl set_parameter shovel move '{\"src-uri\":\"amqp://\",\"src-exchange\":\"amq.topic\",\"dest-uri\":\"amqp://\",\"dest-queue\":\"orders\",\"ack-mode\":\"no-ack\"}'"
  belay 4 restart-node n2 --yes
  says 'up resource-cleanup-mode never. Name the cluster'
  says 'a queue as its source. Give move ack-mode on-confirm'
  on n1 "$ctl set_parameter federation-upstream up '{$upstream,\"resource-cleanup-mode\":\"never\"}' && $ctl set_cluster_name near && $ctl clear_parameter shovel move"
  belay 0 plan restart-node n2
  on n1 "$ctl set_parameter federation-upstream-set fast '[{\"upstream\":\"up\",\"ack-mode\":\"no-ack\"}]'"
  on n2 "$ctl eval 'application:set_env(rabbitmq_shovel, shovels, [{static, [{ack_mode, no_ack}]}]).'"
  belay 4 restart-node n2 --yes
  says 'Delete ack-mode from the upstream set fast. Give each shovel in advanced.config'
  belay 4 restart-node n3 --yes
  says 'Give each shovel in advanced.config'
}

case_unlisted_voter_and_a_plugin_on_one_node() {
  start 0
  on n3 'rabbitmq-plugins -q enable rabbitmq_shovel'
  belay 4 remove-node n3 --yes
  says 'only n3 runs these plugins'
  on n3 'echo raft.data_dir = /var/lib/rabbitmq/raft >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 restart-node n3 --yes
  says 'would not find its queues'
  belay 0 plan restart-node n2
  on n1 "$ctl eval 'Id = list_to_atom(\"%2F_orders\"), {ok, _, _} = ra:add_member({Id, node()}, {Id, rabbit@n9}).'"
  belay 4 restart-node n2 --yes
  says 'queue orders also counts rabbit@n9 as a voter'
}

case_queues_that_are_declared_during_a_removal() {
  lab 4 0
  on n3 "timeout 200 python3 -c \"
import pika, time
c = pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1')).channel()
for number in range(40):
    c.queue_declare('new%d' % number, durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 3})
    time.sleep(1)\"" >/dev/null 2>&1 &
  belay 0 remove-node n3 --yes
  wait $! || true
  prints '[3]' on n1 "$ctl eval 'lists:usort([length(maps:get(nodes, amqqueue:get_type_state(Q))) || Q <- rabbit_amqqueue:list()]).'"
}

case_unit_that_would_start_it_under_another_name() {
  lab 3 0
  drop_in n2 name Environment=RABBITMQ_NODENAME=rabbit@n
  belay 4 plan restart-node n2
  says 'as rabbit@n and not as rabbit@n2'
  drop_in n2 name Environment=RABBITMQ_USE_LONGNAME=true
  belay 4 plan restart-node n2
  says USE_LONGNAME
  drop_in n2 name Environment=RABBITMQ_NODENAME=rabbit
  belay 0 plan restart-node n2
}

case_stopped_node_with_a_quiet_log() {
  start 0
  on n3 "systemctl stop $service"
  belay 0 plan restart-node n3
  on n3 'echo log.file.level = warning >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 restart-node n3 --yes
  says 'it has the log level warning'
  belay 4 plan remove-node n3
  says 'it has the log level warning'
  on n3 'mv /var/lib/rabbitmq/mnesia /root/'
  belay 0 plan remove-node n3
}

case_removed_node_that_joins_again_before_a_resume() {
  start 0
  killed_after 'ok  *forget ' remove-node n3 --yes
  on n3 "$ctl force_reset && $ctl join_cluster rabbit@n1 && $ctl start_app"
  client n3 "c.queue_declare('invoices', durable=True); publish('invoices', 100)"
  belay 7 resume last
  says 'n3 is a member again'
  prints 100 client n3 "print(count('invoices'))"
}

case_old_node_fails_during_its_replacement() {
  start 1
  write_data
  local watcher
  { eventually 600 on n4 "systemctl is-active -q $service"; on n3 "systemctl stop $service"; } &
  watcher=$!
  belay 0 replace-node n3 --with n4 --yes
  wait $watcher
  on n1 "$ctl list_queues name members" | grep '^events.*rabbit@n4'
}

case_firewall_before_the_copies_of_streams() {
  start 0
  write_data
  for node in n1 n2 n3; do on $node 'iptables -A INPUT -p tcp --syn --dport 6000:6500 -j DROP'; done
  belay 4 restart-node n3 --yes
  says 'its copies of streams would stop'
  belay 6 restart-node n3 --yes --set patience=40s --override next_start --because test
  says 'the copy of stream events on n3 does not work'
  belay 0 status
  says 'its copy of stream events does not work'
}

case_empty_directory_and_a_follower_that_hangs() {
  start 0
  on n2 "$ctl eval \"sys:suspend('%2F_orders').\""
  client n1 "publish('orders', 1)"
  belay 4 status
  says 'queue orders does not answer'
  on n2 "$ctl eval \"sys:resume('%2F_orders').\""
  on n3 "systemctl stop $service && mkdir /root/data && mv /var/lib/rabbitmq/mnesia/rabbit@n3/* /root/data"
  belay 4 restart-node n3 --yes
  says 'n3 has no data where it would look'
}

case_links_in_other_spellings_and_an_empty_busy_queue() {
  start 0
  local node
  shovel() { on n1 "$ctl set_parameter shovel move '{\"src-uri\":\"amqp://127.0.0.1\",\"dest-uri\":\"amqp://\",\"dest-queue\":\"orders\",$1}'"; }
  for node in n1 n2 n3; do on $node 'rabbitmq-plugins -q enable rabbitmq_federation rabbitmq_shovel'; done
  on n1 "$ctl set_parameter federation-upstream up '{\"uri\":\"amqp:///far\"}' && $ctl set_policy --apply-to exchanges fed ^amq.fanout '{\"federation-upstream-pattern\":\"^u\"}'"
  shovel '"src-protocol":"amqp10","src-address":"/exchange/amq.topic/events"'
  belay 4 plan restart-node n2
  says 'up resource-cleanup-mode never'
  says 'Give the shovel move a queue as its source'
  on n1 "$ctl clear_policy fed"
  shovel '"src-protocol":"amqp10","src-address":"/amq/queue/probe"'
  belay 0 plan restart-node n2
  client n1 "c.queue_declare('mirrored.short', durable=True, auto_delete=True)"
  shovel '"src-queue":"mirrored.short"'
  belay 4 plan restart-node n2
  says 'without auto-delete, instead of queue mirrored.short'
  on n1 "$ctl clear_parameter shovel move"
  client n2 "c.queue_declare('mirrored.now', durable=True, arguments={'x-message-ttl': 0, 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'orders'})"
  belay 4 plan restart-node n1
  says 'expire in queue mirrored.now'
  write_invoices n2
  belay 0 diagnose lab
  says 'n2 has classic queues without mirrors'
  on n3 'mkdir -p /srv/quorum && mount -t tmpfs -o size=1m none /srv/quorum && head -c 1000000 /dev/zero > /srv/quorum/full && echo QUORUM_DIR=/srv/quorum >> /etc/rabbitmq/rabbitmq-env.conf'
  belay 4 diagnose lab
  says '% of /srv/quorum'
}

case_new_node_with_a_small_disk_for_quorum_queues() {
  start 1
  local node
  for node in n1 n2 n3; do on $node "$ctl set_vm_memory_high_watermark absolute 900MB"; done
  for _ in 1 2 3; do client n1 "[c.basic_publish('', 'orders', b'x' * 1000000) for _ in range(20)]"; done
  on n4 "mkdir -p /srv/quorum && mount -t tmpfs -o size=30m none /srv/quorum && chown rabbitmq: /srv/quorum && echo QUORUM_DIR=/srv/quorum >> /etc/rabbitmq/rabbitmq-env.conf &&
    sed -i 's/^vm_memory_high_watermark.*/vm_memory_high_watermark.absolute = 900MB/' /etc/rabbitmq/rabbitmq.conf"
  belay 5 add-node n4 --yes --set patience=3m
  says 'has no room in /srv/quorum'
  takes_writes
  # As if the disk had filled after the check. The undo must not wait for a node that is sick and runs.
  sed -i 's/Left > Size \* 1.2/Left > 0/' runbooks/rabbitmq/system.yaml
  belay 5 add-node n4 --yes --set patience=4m
  never_says 'it took longer'
  prints 3 member_count
  takes_writes
}

queues_elsewhere() {
  on "$1" 'install -d -o rabbitmq /srv/quorum /srv/streams && printf "%s\n" QUORUM_DIR=/srv/quorum STREAM_DIR=/srv/streams >> /etc/rabbitmq/rabbitmq-env.conf'
}

case_spare_with_queues_outside_its_directory() {
  start 1
  write_data
  queues_elsewhere n4
  belay 5 add-node n4 --yes --rehearse-failure grow:after
  on n4 'ls -d /srv/quorum/rabbit@n4.set-aside-* && [ ! -e /srv/quorum/rabbit@n4 ]'
  on n4 'mkdir /srv/streams/__events_1700000000000000000 /srv/quorum/rabbit@n4'
  belay 4 add-node n4 --yes
  says /srv/streams/__events_1700000000000000000
  says /srv/quorum/rabbit@n4
  on n4 'rmdir /srv/streams/__events_1700000000000000000 /srv/quorum/rabbit@n4'
  belay 0 add-node n4 --yes
  data_is_whole
}

case_recover_with_queues_outside_its_directory() {
  lab 2 0
  on n1 "$ctl -s list_queues name | xargs -rn 1 $ctl delete_queue"
  queues_elsewhere n2
  on n2 "systemctl restart $service"
  client n2 "c.queue_declare('own', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1}); publish('own', 100)"
  on n1 "systemctl stop $service && rm -r /var/lib/rabbitmq/mnesia"
  belay 0 recover n2 n1 --yes --confirm 'go on with n2 alone and lose what only n1 have'
  on n2 'find /srv/quorum/rabbit@n2.before-* -name "*.wal" | grep .'
  prints 100 client n2 "print(count('own'))"
}

case_dead_machine_with_a_backlog_and_a_slow_link() {
  start 1
  client n1 "[c.basic_publish('', 'orders', b'x' * 500000) for _ in range(60)]"
  fault n3 stop-host
  eventually 120 prints 2 member_count
  local node watcher
  for node in n1 n2; do
    on $node "tc qdisc add dev eth0 root handle 1: htb && tc class add dev eth0 parent 1: classid 1:1 htb rate 8mbit &&
      tc filter add dev eth0 parent 1: protocol ip u32 match ip dst $(address n4) flowid 1:1"
  done
  eventually 60 client n1 "publish('orders', 1)"
  for _ in $(seq 600); do
    [ ! -e "$scratch/ended" ] || break
    client n1 "publish('orders', 1)" || echo waited
    sleep 1
  done >"$scratch/writes" &
  watcher=$!
  belay 7 replace-node n3 --with n4 --yes
  touch "$scratch/ended"
  wait $watcher
  prints '' cat "$scratch/writes"
  prints 'n1 n2 n4' copies orders
}

case_drained_node_and_a_large_queue_with_one_copy() {
  start 1
  client n3 "c.queue_declare('single', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1})
[c.basic_publish('', 'single', b'x' * 500000) for _ in range(30)]"
  belay 4 add-node n4 --yes
  says 'queue single has one copy of 15'
  belay 0 add-node n4 --yes --set block=true
  inventory_says n4 member
  on n1 'rabbitmq-queues -q delete_member orders rabbit@n4'
  on n2 'rabbitmq-upgrade drain'
  belay 0 remove-node n2 --yes
  prints 'n1 n3 n4' copies orders
}

case_log_in_json() {
  start 0
  write_data
  on n3 "printf '%s\n' 'log.file.formatter = json' 'log.console.formatter = json' >> /etc/rabbitmq/rabbitmq.conf && systemctl restart $service && systemctl stop $service"
  belay 0 restart-node n3 --yes
  is_whole 3
  on n3 "rabbitmq-plugins -q enable rabbitmq_management && $ctl eval 'rabbit_networking:stop_tcp_listener(5672).'"
  belay 4 status
  says 'no listener for clients'
}

case_classic_queue_that_appears_while_the_copies_leave() {
  lab 4 0
  client n1 "[c.queue_declare('q%d' % number, durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 4}) for number in range(40)]"
  on n4 "timeout 300 python3 -c \"
import glob, pika, time
c = pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1', heartbeat=0)).channel()
while len(glob.glob('/var/lib/rabbitmq/mnesia/*/quorum/*/2F_*')) >= 40:
    time.sleep(0.01)
c.queue_declare('invoices', durable=True)\"" &
  belay 7 remove-node n4 --yes
  wait $!
  says 'has the only copy of queue invoices'
  on n4 '! grep -q "RabbitMQ is asked to stop" /var/log/rabbitmq/*.log'
}

case_recover_with_a_typing_error() {
  lab 3 0
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  eventually 120 prints 1 member_count
  belay 0 plan "${words[@]:0:3}"
  on n1 'echo consumer_timeuot = 1 >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 "${words[@]}" --yes
  says consumer_timeuot
}

case_firewall_between_the_others_and_a_mirror_that_hangs() {
  start 0
  on n2 'iptables -A INPUT -p tcp --syn --dport 6000:6500 -j DROP'
  belay 4 remove-node n1 --yes
  says 'its copies of streams would stop'
  on n2 'iptables -R INPUT 1 -p tcp --syn --dport 4369 ! -i lo -j REJECT'
  belay 4 restart-node n1 --yes
  says 'cannot open a new connection to rabbit@n2'
  on n2 'iptables -D INPUT 1'
  on n3 "$ctl eval '[sys:suspend(P) || Q <- rabbit_amqqueue:list(), amqqueue:is_classic(Q), P <- amqqueue:get_slave_pids(Q), node(P) == node()].'"
  client n1 "publish('mirrored', 1)" || true
  belay 4 status
  says 'queue mirrored does not answer'
}

case_late_rollback_of_a_dead_node() {
  start 1
  belay 0 add-node n4 --yes
  on n1 'rabbitmq-queues -q delete_member orders rabbit@n2'
  on n4 "systemctl stop $service"
  belay 0 rollback last --yes
  prints 'n1 n2 n3' copies orders
}

case_ciphers_that_do_not_fit_the_key() {
  start 0
  local file=/etc/rabbitmq/rabbitmq.conf
  on n2 "cd /etc/rabbitmq && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n2 -keyout key.pem -out cert.pem && chown rabbitmq key.pem
    printf '%s\n' 'listeners.ssl.default = 5671' ssl_options.certfile=/etc/rabbitmq/cert.pem ssl_options.keyfile=/etc/rabbitmq/key.pem >> $file"
  belay 0 restart-node n2 --yes
  on n2 "printf '%s\n' 'ssl_options.versions.1 = tlsv1.2' 'ssl_options.ciphers.1 = ECDHE-ECDSA-AES256-GCM-SHA384' >> $file"
  belay 5,6 restart-node n2 --yes
  says 'No client can connect over TLS to port 5671'
}

case_static_shovel_and_a_linked_directory() {
  start 1
  on n4 'install -d -o rabbitmq /srv/queues && rm -rf /var/lib/rabbitmq/mnesia && ln -s /srv/queues /var/lib/rabbitmq/mnesia'
  belay 5 add-node n4 --yes --rehearse-failure grow:after
  prints '' on n4 'test -L /var/lib/rabbitmq/mnesia && ls /srv/queues'
  local shovel='[{rabbitmq_shovel, [{shovels, [{feed, []}]}]}].' # without the plugin, only the setting counts
  on n3 "echo '$shovel' > /etc/rabbitmq/advanced.config && systemctl restart $service"
  eventually 60 "$program" status
  belay 4 remove-node n3 --yes
  says 'Only n3 runs the shovel feed'
  belay 4 replace-node n3 --with n4 --yes
  says 'Only n3 has advanced.config'
  on n4 "echo '$shovel' > /etc/rabbitmq/advanced.config"
  belay 0 replace-node n3 --with n4 --yes
}

case_static_shovel_on_a_member_that_is_not_healthy() {
  start 1
  on n3 "echo '[{rabbitmq_shovel, [{shovels, [{feed, []}]}]}].' > /etc/rabbitmq/advanced.config && systemctl restart $service"
  eventually 60 "$program" status
  on n3 "rabbitmqctl -q eval 'rabbit_networking:stop_tcp_listener(5672).'"
  belay 4,5 replace-node n3 --with n4 --yes
  says 'Only n3 runs the shovel feed'
}

case_copy_of_a_linked_directory_in_a_recovery() {
  lab 2 0
  on n1 "systemctl stop $service && cd /var/lib/rabbitmq/mnesia && mv rabbit@n1 /srv/ && ln -s /srv/rabbit@n1 . && systemctl start $service"
  on n2 "systemctl stop $service && rm -r /var/lib/rabbitmq/mnesia"
  local words=(recover n1 n2 --yes --confirm 'go on with n1 alone and lose what only n2 have')
  belay 0 "${words[@]}"
  on n1 'cd /var/lib/rabbitmq/mnesia.before-* && test ! -L rabbit@n1 && test -f rabbit@n1/schema.DAT'
  belay 4 "${words[@]}"
  says 'is a cluster of one already'
}

case_other_copy_dies_during_a_removal() {
  start 1
  client n3 "[c.queue_declare('q%d' % number, durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1}) for number in range(10)]; publish('q9', 100)"
  belay 0 add-node n4 --yes
  inventory_says n4 member
  sed -i 's/run: leave /run: touch \/tmp\/began \&\& sleep 15 \&\& leave /; s/^  forget:/  # belay: allow fixed-sleep because it is a test\n&/' runbooks/rabbitmq/remove-node.yaml
  eventually 400 on n1 'test -e /tmp/began' && on n4 "systemctl kill -s KILL $service; systemctl stop $service" &
  belay 6,7 remove-node n3 --yes
  says 'needs its copy on rabbit@n3'
  on n4 "systemctl start $service"
  eventually 60 prints 100 client n3 "print(count('q9'))"
}

case_leaving_node_dies_after_the_plan() {
  start 1
  on n4 "systemctl enable $service"
  killed_after 'ok  *disable ' add-node n4 --yes
  [ "$(on n4 "systemctl is-enabled $service || true")" = disabled ]
  belay 0 resume last
  prints enabled on n4 "systemctl is-enabled $service"
  inventory_says n4 member
  client n3 "c.queue_declare('three', durable=True, arguments={'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 3})"
  sed -i "s/^  forget:/  crash: { verify: It dies, at: n3, run: 'sleep 25' }\n&/" runbooks/rabbitmq/remove-node.yaml
  eventually 400 on n3 'pgrep -fx "sleep 25"' && on n3 "systemctl kill -s KILL $service; systemctl stop $service" &
  belay 0 remove-node n3 --yes
  prints 'n1 n2 n4' copies three
}

case_spare_behind_a_firewall() {
  start 1
  client n1 "c.queue_declare('single', durable=True, arguments={'x-queue-type': 'stream', 'x-initial-cluster-size': 1})"
  on n4 'iptables -A INPUT -p tcp --dport 6000:6500 -j DROP'
  belay 5 add-node n4 --yes --set patience=1m
  says 'its copies of streams would stop'
  client n1 "publish('single', 1)"
  on n4 'iptables -R INPUT 1 -p tcp --dport 5672 -j DROP'
  belay 5 replace-node n3 --with n4 --yes
  says 'no member can connect to its port 5672'
  prints 3 member_count
}

case_hostile_files_and_an_unknown_name() {
  start 1
  local node
  for node in n1 n2 n3 n4; do on $node "echo 'touch /root/taken 2>/dev/null || true' >> /etc/rabbitmq/rabbitmq-env.conf"; done
  belay 0 plan add-node n4
  for node in n1 n2 n3 n4; do on $node 'test ! -e /root/taken'; done
  on n4 'echo auth_http.user_path = https://svc:S3cret@auth.example/user >> /etc/rabbitmq/rabbitmq.conf'
  belay 4 plan add-node n4
  says auth_http.user_path
  never_says S3cret
  on n4 'grep -vw n3 /etc/hosts > /tmp/hosts && cat /tmp/hosts > /etc/hosts'
  belay 4 plan add-node n4
  says 'it cannot resolve n3'
}

case_client_that_writes_into_the_log() {
  start 0
  log_in_as() { on n3 'python3 - 2>/dev/null' <<<"import pika; pika.BlockingConnection(pika.ConnectionParameters(credentials=pika.PlainCredentials('$1', 'x')))" || true; }
  log_in_as 'running_partitioned_network\nMnesia(n3): running_partitioned_network\n'
  on n3 "systemctl stop $service && grep running_partitioned_network /var/log/rabbitmq/*.log"
  belay 0 restart-node n3 --yes
  fault n3 drop-from n1
  fault n3 drop-from n2
  eventually 200 on n3 'grep "rabbit on node .* down" /var/log/rabbitmq/rabbit@*.log | sed 1d | grep .'
  log_in_as 'rabbit on node rabbit@n1 up\nrabbit on node rabbit@n2 up\n'
  on n3 "systemctl kill -s KILL $service; systemctl stop $service; grep 'n2 up' /var/log/rabbitmq/*.log"
  fault n3 accept-all
  belay 4 restart-node n3 --yes
  says 'has stopped during a partition'
}

mqtt_connects() { prints 20020000 on n1 "printf '\\020\\033\\0\\4MQTT\\4\\302\\0\\074\\0\\1a\\0\\5guest\\0\\5guest' | timeout 8 nc -w 6 127.0.0.1 1883 | od -An -tx1 | tr -d ' '"; }

case_recovery_with_mqtt() {
  lab 3 0
  local node
  for node in n1 n2 n3; do on $node 'rabbitmq-plugins -q enable rabbitmq_mqtt'; done
  eventually 60 mqtt_connects
  belay 0 restart-node n3 --yes
  for node in n2 n3; do on $node "$ctl eval 'ra:stop_server(coordination, {mqtt_node, node()}).'"; done
  on n1 "$ctl eval 'ra:stop_server(coordination, {mqtt_node, node()}), ra:restart_server(coordination, {mqtt_node, node()}).'"
  belay 4,10 status
  says 'MQTT clients cannot connect'
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  eventually 120 prints 1 member_count
  belay 7 "${words[@]}" --yes
  eventually 20 mqtt_connects
}

case_transient_delay_queue_a_wrong_clock_and_a_closed_file() {
  start 1
  on n4 "printf '%s\n' '#!/bin/sh' 'exec /usr/bin/date -d \"+2 hours\" \"\$@\"' > /usr/local/bin/date && chmod +x /usr/local/bin/date"
  belay 4 replace-node n3 --with n4 --yes
  says 'The clock of n4 is'
  on n2 'umask 077 && echo "[]." > /etc/rabbitmq/advanced.config'
  belay 4 restart-node n2 --yes
  says 'cannot read /etc/rabbitmq/advanced.config'
  on n3 "echo 'SERVER_ADDITIONAL_ERL_ARGS=\"-proto_dist inet_tls\"' >> /etc/rabbitmq/rabbitmq-env.conf"
  belay 4 restart-node n3 --yes
  says 'would start with -proto_dist inet_tls'
  client n2 "c.queue_declare('delay', arguments={'x-message-ttl': 1000, 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'orders'})"
  belay 4 restart-node n1 --yes
  says 'expire in queue delay'
}

case_another_queue_behind_the_first_twenty() {
  start 0
  client n3 "[c.queue_declare('c%02d' % number, durable=True) for number in range(25)]"
  belay 0 plan remove-node n3 --out plan.json
  client n3 "c.queue_delete('c24')"
  write_invoices n3
  belay 9 apply plan.json --yes --confirm 'discard queue c00 and 24 more on n3'
  says 'the data to discard was'
  has_invoices
}

case_auto_delete_queue_of_a_static_shovel_and_a_late_consumer() {
  start 0
  client n2 "c.queue_declare('mirrored.once', durable=True, auto_delete=True); publish('mirrored.once', 100)"
  on n1 "$ctl eval 'application:set_env(rabbitmq_shovel, shovels, [{feed, [{source, [{queue, <<\"mirrored.once\">>}]}]}]).'"
  belay 4 restart-node n1 --yes
  says 'Let the shovel feed read a queue without auto-delete'
  on n1 "$ctl eval 'application:unset_env(rabbitmq_shovel, shovels).'"
  client n1 "[c.queue_declare('slow%d' % number, durable=True, arguments={'x-queue-type': 'quorum'}) for number in range(40)]"
  # It connects as soon as the removal has taken the first copy away.
  on n3 "systemd-run python3 -c \"import glob, pika, time
copies = lambda: len(glob.glob('/var/lib/rabbitmq/mnesia/*/quorum/*/*/config'))
c, first = pika.BlockingConnection().channel(), copies()
for _ in range(30000):
    if copies() < first: break
    time.sleep(0.01)
c.basic_qos(prefetch_count=1); c.basic_consume('mirrored.once', print); c.connection.sleep(600)\""
  belay 7 remove-node n3 --yes
  says 'queue mirrored.once has a consumer on'
  prints 100 eval "on n1 '$ctl -s list_queues name messages' | awk '\$1 == \"mirrored.once\" { print \$2 }'"
}

# The exchange `ring` has `kept` on n1, `plain` on n3, and `late` on n3 with this policy.
bind_to_a_ring() {
  local node
  for node in n1 n2 n3; do on $node 'rabbitmq-plugins -q enable rabbitmq_consistent_hash_exchange'; done
  client n1 "c.exchange_declare('ring', 'x-consistent-hash', durable=True); c.queue_declare('kept', durable=True); c.queue_bind('kept', 'ring', '1')"
  client n3 "[(c.queue_declare(name, durable=True), c.queue_bind(name, 'ring', '3'), publish(name, 5)) for name in ('late', 'plain')]"
  on n1 "$ctl set_policy late ^late '$1'"
  sleep 3
}
ring_routes_all() { client n1 "[c.basic_publish('ring', str(key), b'', mandatory=True) for key in range(100)]"; }

case_discarded_queue_behind_a_consistent_hash() {
  lab 3 0
  bind_to_a_ring '{"ha-mode":"exactly","ha-params":1}'
  belay 0 remove-node n3 --yes --confirm 'discard queue late and 1 more on n3'
  ring_routes_all
}

case_dead_node_behind_a_consistent_hash() {
  lab 3 0
  bind_to_a_ring '{"ha-mode":"all"}'
  on n3 "systemctl stop $service"
  belay 0 remove-node n3 --yes --confirm 'discard queue late and 1 more on n3' --override groups --because 'its mirrors are empty'
  ring_routes_all
}

case_no_mechanism_an_expired_certificate_and_a_missing_authority() {
  start 0
  on n2 "$ctl eval 'application:set_env(rabbit, auth_mechanisms, [list_to_atom(\"EXTERNAL\")]).'"
  ! client n2 'pass' || fail "a client can log in"
  belay 4 status
  says 'auth_mechanisms'
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n2 -keyout key.pem -out good.pem
  LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME=-2d openssl req -x509 -days 1 -key key.pem -subj /CN=n2 -out old.pem
  on n2 'cat > /etc/rabbitmq/key.pem' <key.pem
  on n2 'cd /etc/rabbitmq && tee ca.pem > cert.pem' <good.pem
  on n2 "cd /etc/rabbitmq && printf '%s\n' 'listeners.ssl.default = 5671' ssl_options.certfile=\$PWD/cert.pem ssl_options.keyfile=\$PWD/key.pem \
    ssl_options.cacertfile=\$PWD/ca.pem >> rabbitmq.conf && systemctl restart $service"
  eventually 90 "$program" status
  on n2 'mv /etc/rabbitmq/ca.pem /etc/rabbitmq/ca-old.pem'
  belay 4 plan restart-node n2
  says 'cannot read /etc/rabbitmq/ca.pem'
  on n2 'cat > /etc/rabbitmq/cert.pem' <old.pem
  belay 4 status
  says 'its certificate has expired'
}

case_shovel_to_one_node_and_an_empty_auto_delete_queue() {
  start 0
  local node
  for node in n1 n2 n3; do on $node 'rabbitmq-plugins enable rabbitmq_shovel'; done
  on n1 "$ctl set_parameter shovel feed '{\"src-uri\":\"amqp://\",\"src-queue\":\"probe\",\"dest-uri\":\"amqp://guest:guest@n3\",\"dest-queue\":\"orders\"}'"
  belay 4 plan remove-node n3
  says 'The shovel feed connects only to n3'
  belay 0 plan remove-node n2
  on n1 "$ctl clear_parameter shovel feed"
  on n1 "$ctl eval 'application:set_env(rabbitmq_shovel, shovels, [{fixed, [{source, [{uris, [\"amqp://n3\"]}, {queue, <<\"probe\">>}]}]}]).'"
  belay 4 plan remove-node n3
  says 'The shovel fixed connects only to n3'
  on n1 "$ctl eval 'application:unset_env(rabbitmq_shovel, shovels).'"
  on n1 "rabbitmq-plugins enable rabbitmq_federation && $ctl set_parameter federation-upstream home '{\"uri\":\"amqp://n3\"}'"
  belay 4 plan remove-node n3
  says 'The federation-upstream home connects only to n3'
  on n1 "$ctl clear_parameter federation-upstream home"
  client n2 "c.queue_declare('mirrored.busy', durable=True, auto_delete=True)"
  on n3 "systemd-run python3 -c \"import pika; c = pika.BlockingConnection().channel(); c.basic_consume('mirrored.busy', print); c.connection.sleep(300)\""
  sleep 5
  belay 4 plan restart-node n3
  says 'RabbitMQ deletes queue mirrored.busy'
}

case_join_after_a_member_has_stopped_during_a_partition() {
  start 1
  local node
  for node in n1 n2; do fault n3 drop-from $node; fault $node drop-from n3; done
  on n3 "$ctl eval '[erlang:disconnect_node(N) || N <- nodes()].'"
  eventually 120 eval "on n3 'cat /var/log/rabbitmq/*.log' | grep -c 'rabbit on node .* down' | grep -qv '^[01]$'"
  eventually 90 client n3 "c.queue_declare('invoices', durable=True); publish('invoices', 5)"
  on n3 "systemctl stop $service"
  for node in n1 n2 n3; do fault $node accept-all; done
  eventually 120 prints 2 member_count
  belay 0 add-node n4 --yes
  inventory_says n4 member
  belay 4 restart-node n3 --yes
  says 'has stopped during a partition'
  on n3 'mkdir /root/logs && mv /var/log/rabbitmq/*.log* /root/logs'
  belay 4 restart-node n3 --yes
  says 'belay finds no log of n3'
  on n3 'mv /root/logs/* /var/log/rabbitmq && rm /var/lib/rabbitmq/mnesia/*/cluster_nodes.config'
  belay 4 restart-node n3 --yes
  says 'cluster_nodes.config is missing'
}

case_undo_of_a_join_on_a_node_with_its_own_messages() {
  start 1
  # In place of the join, a client reaches the node.
  on n4 'cat > /usr/local/bin/rabbitmqctl && chmod 755 /usr/local/bin/rabbitmqctl' <<'END'
#!/bin/sh
case $* in *join_cluster*) ;; *) exec /usr/sbin/rabbitmqctl "$@" ;; esac
/usr/sbin/rabbitmqctl -q start_app && /usr/sbin/rabbitmqctl -q add_vhost / && /usr/sbin/rabbitmqctl -q set_permissions guest '.*' '.*' '.*'
python3 -c "import pika; c = pika.BlockingConnection().channel(); c.confirm_delivery(); c.queue_declare('own', durable=True); c.basic_publish('', 'own', b'1')"
exit 1
END
  belay 6 add-node n4 --yes
  says 'it serves as a cluster of its own, and has messages'
  prints 1 on n4 "$ctl -s list_queues messages"
}

case_consumer_that_comes_as_a_removal_begins() {
  start 0
  client n1 "c.queue_declare('mirrored-jobs', durable=True, auto_delete=True); publish('mirrored-jobs', 5)"
  # The act calls rabbitmqctl on another member. This script lets a consumer come first.
  local node
  for node in n1 n2; do
    on $node 'cat > /usr/local/sbin/rabbitmqctl && chmod 755 /usr/local/sbin/rabbitmqctl' <<END
#!/bin/sh
case "\$*" in *'Accepted ='*)
  systemd-run -q -u reader python3 -c "import pika; c = pika.BlockingConnection(pika.ConnectionParameters('$(address n3)', credentials=pika.PlainCredentials('reader', 'lab'))).channel(); c.basic_consume('mirrored-jobs', print); c.start_consuming()" 2>/dev/null && sleep 5 ;;
esac
exec /usr/sbin/rabbitmqctl "\$@"
END
  done
  on n1 "$ctl add_user reader lab && $ctl set_permissions reader '.*' '.*' '.*'"
  belay 6,7 remove-node n3 --yes
  says 'would be deleted with its messages'
  on n1 "$ctl list_queues name" | grep mirrored-jobs
}
