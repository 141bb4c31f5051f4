# The same as addnode.sh, as an Ansible playbook.
- hosts: new
  gather_facts: false
  tasks:
    - name: The new node reaches the peer port of every member
      ansible.builtin.wait_for: { host: "{{ item }}", port: 2380, timeout: 3 }
      loop: "{{ groups.members }}"

    - name: etcd is not running there and has no data
      ansible.builtin.shell: "! systemctl is-active --quiet etcd && [ ! -e /var/lib/etcd/default/member ]"
      changed_when: false

    - name: List the current members
      ansible.builtin.shell: etcdctl member list | awk -F', ' '{ printf "%s=%s,", $3, $4 }'
      delegate_to: "{{ groups.members[0] }}"
      register: members
      changed_when: false

    - name: Write the new member's configuration
      ansible.builtin.copy:
        dest: /etc/default/etcd
        content: |
          ETCD_NAME={{ new_name }}
          ETCD_DATA_DIR=/var/lib/etcd/default
          ETCD_LISTEN_PEER_URLS=http://{{ inventory_hostname }}:2380
          ETCD_LISTEN_CLIENT_URLS=http://{{ inventory_hostname }}:2379,http://127.0.0.1:2379
          ETCD_ADVERTISE_CLIENT_URLS=http://{{ inventory_hostname }}:2379
          ETCD_INITIAL_ADVERTISE_PEER_URLS=http://{{ inventory_hostname }}:2380
          ETCD_INITIAL_CLUSTER={{ members.stdout }}{{ new_name }}=http://{{ inventory_hostname }}:2380
          ETCD_INITIAL_CLUSTER_STATE=existing
          ETCD_HEARTBEAT_INTERVAL=100
          ETCD_ELECTION_TIMEOUT=1000

    - name: Announce it to the cluster as a learner
      ansible.builtin.shell: >-
        etcdctl member add {{ new_name }} --learner --peer-urls=http://{{ inventory_hostname }}:2380 |
        awk '/ added to cluster/ { print $2 }'
      delegate_to: "{{ groups.members[0] }}"
      register: added
      failed_when: added.stdout == ""

    - name: Start etcd on it, now and at every boot
      ansible.builtin.systemd: { name: etcd, enabled: true, state: started }

    - name: Promote it to a voter once it has caught up
      ansible.builtin.command: etcdctl member promote {{ added.stdout }}
      delegate_to: "{{ groups.members[0] }}"
      register: promoted
      until: promoted.rc == 0
      retries: 60
      delay: 1

    - name: Every member is healthy
      ansible.builtin.shell:
        cmd: |
          n=0
          for _ in $(seq 60); do
            if etcdctl endpoint health --cluster; then n=$((n + 1)); else n=0; fi
            [ "$n" -lt 6 ] || exit 0
            sleep 1
          done
          exit 1
      delegate_to: "{{ groups.members[0] }}"
      changed_when: false
