---
# SPDX-License-Identifier: GPL-3.0-or-later
# Resolves a DRBD split brain: the victim discards what it wrote after the divergence point and resynchronizes from its peer.
# An image of its disk is saved on it first.
#
#   ansible-playbook -i <inventory> playbooks/drbd_resolve_split_brain.yml -e pgha_victim=n2
#
# It refuses if there is no space for the image. To skip the image: -e pgha_keep_copy=false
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

- name: Check that the split brain can be resolved
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check what the victim would lose
      pgha.cluster._check:
        call: operations.drbd_resolve_split_brain.check
        with:
          victim: "{{ pgha_config.victim }}"
      register: pgha_split_brain

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_split_brain.lines }}"

- name: Discard the victim's changes and resynchronize
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_split_brain: "{{ hostvars['localhost']['pgha_split_brain'] }}"
    __pgha_copies: "{{ stack_drbd_copies_directory | default('/var/lib/pgha-copies') }}"
  tasks:
    - name: Stop if there is no split brain
      ansible.builtin.meta: end_host
      when: not pgha_split_brain.needed

    - name: Discard the victim's changes
      pgha.cluster._node:
        call: control.tasks.discard_disk
        with:
          copies: "{{ __pgha_copies if pgha_config.keep_copy else '' }}"
          limits: "{{ pgha_limits }}"
      when: inventory_hostname == pgha_split_brain.victim
      register: __pgha_discarded

    - name: Reconnect the surviving node
      pgha.cluster._node:
        call: control.tasks.connect_disk
        with: {limits: "{{ pgha_limits }}"}
      when: inventory_hostname != pgha_split_brain.victim

    - name: Wait until the disk is synchronized
      pgha.cluster._node:
        call: control.tasks.wait_for_standby
        with: {limits: "{{ pgha_limits }}"}

    - name: Show where the disk image is
      ansible.builtin.debug:
        msg: ["An image of the discarded disk is kept on {{ inventory_hostname }}, in {{ __pgha_copies }}."]
      when: __pgha_discarded.copied_bytes | default(0) > 0

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
