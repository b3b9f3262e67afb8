---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the node being removed, after `release`. Pacemaker shuts down cleanly while Corosync still runs, so the node is not fenced.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Stop and disable the cluster services
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: "{{ ['pgha-guard', 'pgha-recall', 'pacemaker'] + (['corosync-qdevice'] if pgha_topology.vote else []) + ['corosync'] }}"

- name: Wait until PostgreSQL has stopped
  pgha.cluster._node:
    call: postgres.provision.wait_until_stopped
    with:
      instance: {data_directory: "{{ postgresql_data_directory }}"}
      seconds: "{{ stack_pacemaker_wait_seconds }}"
