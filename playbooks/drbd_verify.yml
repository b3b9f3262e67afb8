---
# SPDX-License-Identifier: GPL-3.0-or-later
# Compares the two disks of the drbd stack block by block while the service runs. Shows the status, and fails if any block
# differs. A timer on both nodes does the same (drbd_verify_schedule).
#
#   ansible-playbook -i <inventory> playbooks/drbd_verify.yml
#
# It changes no data. Differing blocks are marked, and rebuild_standby.yml copies them from the primary. If the playbook is
# interrupted the verification continues, and a second run waits for it. The status shows its progress.
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  hosts: pgha_database
  gather_facts: true
  gather_subset: ["!all", "!min", distribution]
  any_errors_fatal: true
  max_fail_percentage: 99
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Read the state of the database nodes
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: discover

- name: Check that the disks can be verified
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.drbd_verify.check
      register: pgha_verify

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_verify.lines }}"

- name: Verify the disks
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other node
      ansible.builtin.meta: end_host
      when: inventory_hostname != hostvars['localhost']['pgha_verify']['server']

    - name: Run the online verification
      ansible.builtin.include_role:
        name: pgha.cluster.stack_drbd
        tasks_from: verify

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Report the result of the verification
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars:
    pgha_compared: "{{ hostvars[pgha_verify.server]['stack_drbd_compared']['verified'] }}"
  tasks:
    - name: Check that the disks are identical
      ansible.builtin.assert:
        that: pgha_compared.bytes_out_of_sync == 0
        quiet: true
        fail_msg: "{{ pgha_compared.bytes_out_of_sync }} bytes of the disks differ. The status above shows the next command."
      when: not ansible_check_mode

    - name: Show the result
      ansible.builtin.debug:
        msg:
          - "The disks are identical. All blocks were compared in {{ pgha_compared.seconds }} seconds."
      when: not ansible_check_mode
