---
# SPDX-License-Identifier: GPL-3.0-or-later
# Looks for every obstacle to a deploy, and reports them all at once: platform, Python, addresses, ports and firewalls, free VIPs,
# clocks, disk space, permissions, locales, an own build, and the fence devices whose agents are installed. It changes nothing.
#
#   ansible-playbook -i <inventory> playbooks/preflight.yml
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Probe the hosts
  hosts: "{{ __pgha_hosts }}"
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  ignore_unreachable: true
  vars:
    __pgha_is_node: "{{ inventory_hostname in pgha_topology.database }}"
    __pgha_has_postgresql: "{{ __pgha_is_node and not pgha_config.service and ansible_facts['os_family'] == 'Debian' }}"
  tasks:
    - name: Probe the host, and note what prevents that
      any_errors_fatal: false
      block:
        - name: Gather platform facts
          ansible.builtin.setup:
            gather_subset: ["!all", "!min", distribution, platform, python]
          register: __pgha_gathered

        - name: Skip an unreachable host
          ansible.builtin.meta: end_host
          when: __pgha_gathered is unreachable

        - name: Load the PostgreSQL paths of this platform
          ansible.builtin.import_role:
            name: pgha.cluster.postgresql
            tasks_from: platform
          when: __pgha_has_postgresql

        - name: Note the time, and check the variables that depend on the platform
          ansible.builtin.set_fact:
            __pgha_probed_at: "{{ now().timestamp() }}"
            __pgha_problems: "{{ __postgresql_problems if __pgha_has_postgresql else [] }}"

        - name: Probe the network and the system
          pgha.cluster._node:
            call: stacks.probes.probe
            with:
              addresses: "{{ pgha_topology.addresses[inventory_hostname] }}"
              ports: "{{ pgha_config.ports | selectattr('address') | rejectattr('host', 'eq', inventory_hostname) if __pgha_is_node else [] }}"
              vips: "{{ pgha_config.vips if __pgha_is_node or inventory_hostname in pgha_topology.proxies else [] }}"
              directories: >-
                {{ ['/usr'] + ([postgresql_data_directory, postgresql_wal_directory] + postgresql_tablespace_directories) | select | list
                if __pgha_has_postgresql else ['/usr'] }}
              owned: >-
                {{ ([postgresql_data_directory | dirname, postgresql_wal_directory, postgresql_archive_directory]
                + postgresql_tablespace_directories) | select | list if __pgha_has_postgresql else [] }}
              locales: "{{ [postgresql_locale] if __pgha_has_postgresql else [] }}"
              database_locales: "{{ pgha_config.databases | map(attribute='locale', default='') | select if __pgha_is_node else [] }}"
              fence_devices: "{{ pgha_topology.fence_devices | rejectattr('server', 'eq', inventory_hostname) if __pgha_is_node else [] }}"
          register: __pgha_probes
          when: ansible_facts['python']['version_info'] >= [3, 11]

        - name: Warn about untested versions
          ansible.builtin.import_tasks: tasks/check_versions.yml
          when: __pgha_probes.host is defined

        - name: Note what a deploy would refuse of PostgreSQL
          when: __pgha_probes.host is defined and __pgha_has_postgresql and not __pgha_problems
          any_errors_fatal: false
          block:
            - name: Check the programs and the configuration of PostgreSQL
              ansible.builtin.import_role:
                name: pgha.cluster.postgresql
                tasks_from: inspect
          rescue:
            - name: Note the refusal
              ansible.builtin.set_fact:
                __pgha_problems: ["{{ ansible_failed_result.msg.split() | join(' ') }}"]
      rescue:
        - name: Note the error
          ansible.builtin.set_fact:
            __pgha_error: "{{ ansible_failed_result.msg }}"

- name: Report the obstacles
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Judge the results
      pgha.cluster._check:
        call: operations.preflight.report
        with:
          names: "{{ pgha_topology.addresses | list }}"
          nodes: "{{ pgha_topology.database }}"
          ports: "{{ pgha_config.ports }}"
          drbd_exposed_on: "{{ pgha_config.drbd_exposed_on }}"
      register: __pgha_preflight

    - name: Show the report
      ansible.builtin.debug:
        msg: "{{ __pgha_preflight.lines }}"

    - name: Fail if there is an obstacle
      ansible.builtin.assert:
        that: __pgha_preflight.obstacles | length == 0
        fail_msg: "{{ __pgha_preflight.obstacles | length }} obstacle(s), see above. Nothing was changed."
        quiet: true
