---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, after `halt`.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

# Damaged data has failed to start.
- name: Clear the resource failures
  pgha.cluster.crm_resource:
    name: postgresql
    state: cleaned
    wait: "{{ stack_drbd_wait_seconds }}"
  run_once: true

- name: Let Pacemaker start PostgreSQL
  ansible.builtin.command:
    argv: [crm_resource, --resource, postgresql, --meta, --delete-parameter, target-role]
  changed_when: true
  run_once: true

- name: Wait for the service
  ansible.builtin.import_tasks: wait_for_service.yml
