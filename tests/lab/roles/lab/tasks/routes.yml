---
# SPDX-License-Identifier: GPL-3.0-or-later
# podman masquerades traffic between its networks. A router does not, and pg_hba.conf depends on that.
- name: Route between the lab's networks without NAT
  ansible.builtin.iptables:
    table: nat
    chain: POSTROUTING
    action: insert
    source: "{{ __lab_pair.0 }}"
    destination: "{{ __lab_pair.1 }}"
    jump: ACCEPT
    comment: "pgha-{{ lab_name }}"
    state: "{{ lab_state }}"
  loop: "{{ lab_networks.values() | permutations(2) | list }}"
  loop_control:
    loop_var: __lab_pair
