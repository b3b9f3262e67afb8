---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs Patroni on a node whose data is the cluster's. The primary then gets the database roles and the dynamic configuration.
- name: Run Patroni
  ansible.builtin.import_role:
    name: pgha.cluster.patroni
    tasks_from: admit
    public: false

- name: Wait for a primary
  pgha.cluster._node:
    call: patroni.waiting.wait
    with: {until: leader}
  register: __stack_patroni_leader

- name: Set up the primary
  when: __stack_patroni_leader.leader == inventory_hostname
  block:
    - name: Create the cluster's database roles
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: users.yml

    - name: Set Patroni's dynamic configuration
      pgha.cluster._node:
        call: patroni.gateway.configure
        with:
          settings: "{{ __stack_patroni_settings }}"

    - name: Use the quorum mode where it applies
      pgha.cluster._node:
        call: patroni.quorum.choose
