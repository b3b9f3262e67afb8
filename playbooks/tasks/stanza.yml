---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a play on the nodes and the repository host: creates `__pgha_stanzas`, and with `__pgha_upgrades_stanza` points them at new data.
- name: Find the primary
  ansible.builtin.import_tasks: find_primary.yml
  when: __pgha_is_node

- name: Create the stanza
  pgha.cluster._node:
    call: backup.calls.create_stanza
    with:
      stanza: "{{ item }}"
      upgrade: "{{ __pgha_upgrades_stanza | default(false) }}"
  loop: "{{ __pgha_stanzas }}"
  become: true
  become_user: postgres
  register: __pgha_stanza
  when: inventory_hostname == __pgha_backup_primary

- name: Check that the other nodes see it
  pgha.cluster._node:
    call: backup.calls.require_stanza
    with:
      stanza: "{{ item }}"
  loop: "{{ __pgha_stanzas }}"
  become: true
  become_user: postgres
  when: __pgha_is_node and inventory_hostname != __pgha_backup_primary
