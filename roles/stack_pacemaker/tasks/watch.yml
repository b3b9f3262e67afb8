---
# SPDX-License-Identifier: GPL-3.0-or-later
# Public entry point: installs only pgha-watch and the libraries of the resource agent. Needs the PostgreSQL paths.
- name: Install pgha-watch
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
  vars:
    __common_pacemaker_disk_hang_file: "{{ __stack_pacemaker_disk_hang_file }}"
