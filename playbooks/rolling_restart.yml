---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restarts PostgreSQL on the nodes with a pending restart, one at a time: the standbys, then a switchover, then the old primary.
# Then it creates the extensions that have waited for it, and restarts a pooler with a certificate or settings that it cannot reload.
# Clients see the pause of one switchover; to lower max_connections or a related limit, that of one restart of the primary.
# `updates` also restarts nodes with a minor PostgreSQL update, and installs it while
# PostgreSQL is stopped. `corosync` applies the Corosync settings that are read only at startup, and starts sbd. `os_updates` installs all
# updates and reboots, the witness, the proxy hosts and the repository host last; `reboot` installs nothing.
#
#   ansible-playbook -i <inventory> playbooks/rolling_restart.yml [-e pgha_restart=updates|all|corosync|os_updates|reboot]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Look for updates
  hosts: "{{ __pgha_hosts }}"
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  ignore_unreachable: true
  tasks:
    - name: Check for PostgreSQL package updates
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: updates
      when: pgha_config.restart == 'updates' and inventory_hostname in pgha_topology.database and ansible_facts['distribution'] is defined

    - name: Stop unless hosts reboot
      ansible.builtin.meta: end_play
      when: pgha_config.restart not in ['os_updates', 'reboot']

    - name: Refresh the package lists
      ansible.builtin.include_role:
        name: pgha.cluster.common
        tasks_from: refresh_package_lists
      when: pgha_config.restart == 'os_updates'

    - name: Read the updates and the running jobs
      pgha.cluster._node:
        call: control.tasks.read_host
        with:
          updates: "{{ pgha_config.restart == 'os_updates' }}"
          proxy_vip: "{{ pgha_config.proxies.vip }}"
      register: __pgha_reboot

- name: Plan the rolling restart
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Select the nodes and check the preconditions
      pgha.cluster._check:
        call: operations.rolling_restart.check
        with:
          which: "{{ pgha_config.restart }}"
          target: "{{ pgha_config.target }}"
          mode: "{{ pgha_config.replication_mode }}"
          accept: "{{ pgha_config.accept }}"
          hosts: >-
            {{ dict(pgha_topology.addresses | zip(pgha_topology.addresses | map('extract', hostvars, ['__pgha_reboot', 'host']) | map('default', {}))) }}
          proxies: "{{ pgha_config.proxies.hosts | list }}"
      register: pgha_restart_order

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_restart_order.lines }}"

- name: Restart a primary that does not switch over
  hosts: "{{ __pgha_order.first | default([]) + [__pgha_order.in_place | default('', true) or '!all'] }}"
  serial: 1
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    __pgha_order: "{{ hostvars['localhost']['pgha_restart_order'] | default({}) }}"
  tasks:
    - name: Restart the standby first
      ansible.builtin.include_tasks: tasks/restart_standby.yml
      when: inventory_hostname in __pgha_order.first

    - name: Require every vote
      ansible.builtin.import_tasks: tasks/require_votes.yml
      when: inventory_hostname == __pgha_order.in_place

    - name: Update the PostgreSQL packages of a single node
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: update
      when: pgha_config.restart == 'updates' and pgha_topology.database | length == 1

    - name: Restart the primary in place
      pgha.cluster._node:
        call: control.tasks.restart_primary
        with: {limits: "{{ pgha_limits }}"}
      when: inventory_hostname == __pgha_order.in_place

- name: Restart the standbys one at a time
  hosts: pgha_database
  serial: 1
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restart the standby
      ansible.builtin.include_tasks: tasks/restart_standby.yml
      when: inventory_hostname in hostvars['localhost']['pgha_restart_order']['standbys']

- name: Switch over
  ansible.builtin.import_playbook: private/_switchover.yml
  vars:
    # Select the target again: with three nodes, the synchronous standby may have changed.
    pgha_target: ""
  when: hostvars['localhost']['pgha_restart_order']['primary'] | length > 0

- name: Restart the old primary
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restart the old primary, now a standby
      ansible.builtin.include_tasks: tasks/restart_standby.yml
      when: inventory_hostname == hostvars['localhost']['pgha_restart_order']['primary']

- name: Create the extensions that have waited for the restart
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if no database is declared, or its schema is frozen for a logical move
      ansible.builtin.meta: end_play
      when: not pgha_config.databases or pgha_config.move | length > 0

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    - name: Create them on the primary
      pgha.cluster._node:
        call: postgres.contents.after_restart.create_extensions
        with:
          instance: "{{ __postgresql_instance }}"
          users: "{{ pgha_config.users }}"
          databases: "{{ pgha_config.databases }}"

- name: Reboot the other hosts one at a time
  hosts: "{{ hostvars['localhost']['pgha_restart_order']['hosts'] | default([]) or ['!all'] }}"
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  serial: 1
  tasks:
    - name: Require every vote
      ansible.builtin.import_tasks: tasks/require_votes.yml

    - name: Gather platform facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution]

    - name: Read the running services
      ansible.builtin.include_role:
        name: pgha.cluster.host
        tasks_from: facts

    - name: Update and reboot the host
      ansible.builtin.include_role:
        name: pgha.cluster.host
        tasks_from: reboot
      vars:
        host_install_updates: "{{ pgha_config.restart == 'os_updates' }}"

    - name: Wait until the cluster's services run again
      ansible.builtin.command:
        argv: [systemctl, is-active, "{{ item }}"]
      register: __pgha_service
      until: __pgha_service is success
      retries: 60
      delay: 2
      changed_when: false
      loop: "{{ host_running.split() | select('match', 'pgha-|keepalived|corosync-qnetd') }}"

    - name: Wait until it votes again
      ansible.builtin.import_tasks: tasks/require_votes.yml

- name: Restart the poolers that cannot reload a change
  hosts: "{{ __pgha_proxy_hosts }}"
  gather_facts: false
  # A proxy host that is down reads it when it starts.
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restart each on one host at a time
      ansible.builtin.include_tasks: tasks/proxies.yml
      vars:
        __pgha_entry: restart
        __pgha_proxies: "{{ pgha_config.local_proxies | reject('eq', 'haproxy') }}"
      when: pgha_config.local_proxies | length > 0

- name: Update the replicas one at a time
  hosts: "{{ __pgha_replicas }}"
  serial: 1
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip it unless PostgreSQL is to be updated
      ansible.builtin.meta: end_host
      when: pgha_config.restart not in ['updates', 'os_updates']

    - name: Reach the replica
      ansible.builtin.import_tasks: tasks/reach_replica.yml

    - name: Update PostgreSQL
      ansible.builtin.include_role:
        name: pgha.cluster.common_replica
        tasks_from: update

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
