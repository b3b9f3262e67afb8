---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes this node a standby by rewinding or cloning it. pgha-agent treats the node as out of the cluster from the first task to
# the last, so after an interruption PostgreSQL is not started and the next run repeats every step (S2, S4).
- name: Wait for an automatic rejoin, and prevent another
  pgha.cluster.rejoin_hold:

- name: Take the node out of the cluster
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, leave]
  register: __common_agent_left
  # Exit code 4 means that pgha-agent did not respond, as right after a boot. Any other code is final.
  until: __common_agent_left.rc | default(0) != 4
  retries: 10
  delay: 1
  changed_when: true
  when: not ansible_check_mode

- name: Stop PostgreSQL
  ansible.builtin.systemd_service:
    name: "{{ __common_agent_unit }}"
    state: stopped

- name: Copy the primary's data
  pgha.cluster.pg_standby:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    wal_directory: "{{ postgresql_wal_directory | default(omit, true) }}"
    config_file: "{{ postgresql_config_directory }}/postgresql.conf"
    host: "{{ pgha_topology.peers[__common_agent_peer] }}"
    port: "{{ postgresql_port }}"
    user: "{{ postgresql_replication_user }}"
    catalog_user: "{{ postgresql_rewind_user }}"
    slot: "{{ pgha_topology.slots[inventory_hostname] }}"
    sslmode: verify-ca
    sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
    checkpoint: fast
    max_rate: "{{ pgha_config.clone_max_rate }}"
    # After a restore, the old data of a standby may look valid.
    force: "{{ pgha_config.rebuild != 'cheapest' or pgha_replace_data | default(false) }}"
    replace_foreign: "{{ pgha_replace_data | default(false) }}"
    wal_of: "{{ pgha_config.cluster_name }}"
    backups_of: "{{ pgha_config.cluster_name if pgha_config.rebuild == 'backup' and not pgha_replace_data | default(false) else '' }}"
    wait: 10
    token: "{{ now(utc=true).isoformat() }}"
  become: true
  become_user: postgres
  register: __common_agent_clone
  # A failure has no such key.
  until: __common_agent_clone.finished | default(true)
  retries: 1000000
  delay: 0

- name: Show how the standby was built
  ansible.builtin.debug:
    msg:
      - "{{ __common_agent_clone.decision }}: {{ __common_agent_clone.reason }}"

# Only now is the data directory verified. Retried because a just-restarted agent has no heartbeat from the primary yet.
- name: Join the node as a standby
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, join]
  register: __common_agent_joined
  until: __common_agent_joined is success
  retries: 10
  delay: 1
  changed_when: true
  when: not ansible_check_mode

- name: Wait for the standby
  ansible.builtin.import_tasks: joined.yml
