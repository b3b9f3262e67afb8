---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Remove the servers and their BMCs
  pgha.lab.lab_machines:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    state: absent

# A host that never had a lab may lack these programs, and then has nothing of theirs to remove.
- name: Look for podman and iptables
  ansible.builtin.command:
    argv: [which, podman, /usr/sbin/iptables]
  register: __lab_programs
  changed_when: false
  failed_when: __lab_programs.rc not in [0, 1]
  check_mode: false

- name: Set up or remove the routing
  ansible.builtin.include_tasks: routes.yml
  when: lab_routed and 'iptables' in __lab_programs.stdout_lines | map('basename')

- name: Remove the networks
  containers.podman.podman_network:
    name: "pgha-{{ lab_name }}-{{ __lab_network }}"
    state: absent
  loop: "{{ lab_networks.keys() }}"
  loop_control:
    loop_var: __lab_network
  when: "'podman' in __lab_programs.stdout_lines | map('basename')"

# The claim is removed last, with the directory, so that no other lab takes the subnets earlier.
- name: Remove the files
  pgha.lab.lab_files:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    state: absent
