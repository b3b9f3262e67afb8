---
# SPDX-License-Identifier: GPL-3.0-or-later
# Compares the two disks of the stack drbd block by block, while the service goes on. Ends with the status, and fails when
# anything differs. Both servers do the same by a timer (drbd_verify_schedule).
#
#   ansible-playbook -i <inventory> playbooks/drbd_verify.yml
#
# It changes no data; what differs is marked, and rebuild_standby.yml gives the standby the primary's blocks. Interrupted,
# the servers go on; run again, it joins what runs. How far it is, the status says at any time.
- name: (1/5) Discover
  hosts: pgha_database
  gather_facts: true
  gather_subset: ["!all", "!min", distribution]
  any_errors_fatal: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: See all of them
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Look at the database servers
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: discover

- name: (2/5) Refuse
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Judge whether the disks may be compared
      pgha.cluster.cluster_verify_check:
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_verify

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_verify.lines }}"

- name: (3/5) Compare
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Leave the other server alone
      ansible.builtin.meta: end_host
      when: inventory_hostname != hostvars['localhost']['pgha_verify']['server']

    - name: Compare
      ansible.builtin.include_role:
        name: pgha.cluster.stack_drbd
        tasks_from: verify

- name: (4/5) Show what is true now
  ansible.builtin.import_playbook: status.yml

- name: (5/5) Call the disks alike, or not
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Refuse to call them alike
      ansible.builtin.assert:
        that: pgha_compared.bytes_out_of_sync == 0
        success_msg: "Every block was compared, in {{ pgha_compared.seconds }} seconds: the disks are the same."
        fail_msg: "{{ pgha_compared.bytes_out_of_sync }} bytes of the disks differ. The status above says what to do."
      vars:
        pgha_compared: "{{ hostvars[pgha_verify.server]['stack_drbd_compared']['verified'] }}"
      when: not ansible_check_mode
