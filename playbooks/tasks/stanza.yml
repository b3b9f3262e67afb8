---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a play on the nodes and the repository host: brings `__pgha_stanzas` into `__pgha_stanza_state`.
- name: Find the primary
  ansible.builtin.import_tasks: find_primary.yml
  when: __pgha_is_node

- name: Create the stanza
  pgha.cluster.pgbackrest_stanza:
    cluster: "{{ item }}"
    state: "{{ __pgha_stanza_state }}"
  loop: "{{ __pgha_stanzas }}"
  become: true
  become_user: postgres
  register: __pgha_stanza
  when: inventory_hostname == __pgha_backup_primary

- name: Check that the other nodes see it
  pgha.cluster.pgbackrest_stanza:
    cluster: "{{ item }}"
    state: visible
  loop: "{{ __pgha_stanzas }}"
  become: true
  become_user: postgres
  when: __pgha_is_node and inventory_hostname != __pgha_backup_primary
