---
# SPDX-License-Identifier: GPL-3.0-or-later
# On a replica, after validate.yml. Ends the play for one that is unreachable.
- name: Gather network and platform facts
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, network, python, virtual]
  register: __pgha_replica_facts
  ignore_unreachable: true

- name: Name a replica that was not reached
  pgha.cluster.warn:
    msg: "The replica {{ inventory_hostname }} is unreachable, and was not changed. Run this again when it is back."
  when: __pgha_replica_facts is unreachable

- name: Skip it
  ansible.builtin.meta: end_host
  when: __pgha_replica_facts is unreachable

- name: Take the variables that only the nodes have  # noqa: var-naming[no-jinja]
  ansible.builtin.set_fact:
    "{{ item }}": "{{ pgha_config.replica_variables[item] }}"
  loop: "{{ pgha_config.replica_variables | list }}"
