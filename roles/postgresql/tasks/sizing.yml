---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point, for all nodes at once: writes the settings that are sized from the smallest of them, and those that they inherit.
- name: Read the nodes, and write the inherited settings
  ansible.builtin.import_tasks: inherit.yml

- name: Size the settings from the smallest node
  pgha.cluster._check:
    call: postgres.config.sizing.decide
    with:
      nodes: "{{ postgresql_sizing.hosts | default(ansible_play_hosts) | map('extract', hostvars, ['__postgresql_capacity', 'capacity']) }}"
      policy: "{{ postgresql_sizing.policy | default('new') }}"
      new: "{{ postgresql_sizing.new | default(false) }}"
      memory: "{{ postgresql_sizing.memory | default('') }}"
      max_connections: "{{ postgresql_settings.max_connections | default('') }}"
  register: __postgresql_sized

- name: Apply the sized settings
  block:
    - name: Write the sized settings
      pgha.cluster.place:
        files:
          - path: "{{ __postgresql_sizing_file }}"
            owner: postgres
            group: postgres
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', 'sizing.conf.j2') }}"
      notify: Reload PostgreSQL
      when: __postgresql_sized.settings | length > 0

    - name: Remove the sized settings
      ansible.builtin.file:
        path: "{{ __postgresql_sizing_file }}"
        state: absent
      notify: Reload PostgreSQL
      when: __postgresql_sized.settings | length == 0 and __postgresql_capacity.capacity.settings | length > 0
