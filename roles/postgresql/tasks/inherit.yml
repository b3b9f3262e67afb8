---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point, for all nodes at once: gives each the inherited settings that one of them has.
- name: Read the node's memory, cores and disk size
  pgha.cluster._node:
    call: postgres.provision.read_capacity
    with:
      storage: "{{ postgresql_sizing.storage | default('', true) or postgresql_wal_directory or postgresql_data_directory }}"
      settings_file: "{{ __postgresql_sizing_file }}"
      adopted: "{{ postgresql_sizing.adopted | default('') == inventory_hostname }}"
  register: __postgresql_capacity

- name: Give every node the settings that are inherited from an earlier server
  pgha.cluster.place:
    files:
      - path: "{{ postgresql_config_directory }}/conf.d/00-pgha-inherited.conf"
        owner: postgres
        group: postgres
        mode: "0644"
        content: "{{ __postgresql_inherited | first }}"
        validate: "{{ __postgresql_try_settings if not ansible_check_mode else '' }}"
  vars:
    __postgresql_inherited: >-
      {{ ([postgresql_sizing.adopted] if postgresql_sizing.adopted | default('') else postgresql_sizing.hosts | default(ansible_play_hosts))
      | map('extract', hostvars, ['__postgresql_capacity', 'inherited']) | select | list }}
  notify: Reload PostgreSQL
  when: __postgresql_inherited | length > 0
