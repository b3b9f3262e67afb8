---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Remove the servers and their BMCs
  pgha.cluster.lab_machines:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    state: absent

- name: Set up or remove the routing
  ansible.builtin.include_tasks: routes.yml
  when: lab_routed

- name: Remove the networks
  containers.podman.podman_network:
    name: "pgha-{{ lab_name }}-{{ __lab_network }}"
    state: absent
  loop: "{{ lab_networks.keys() }}"
  loop_control:
    loop_var: __lab_network

# The claim is removed last, with the directory, so that no other lab takes the subnets earlier.
- name: Remove the files
  pgha.cluster.lab_files:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    state: absent
