---
# SPDX-License-Identifier: GPL-3.0-or-later
# For another stack: what tells pacemaker at once when PostgreSQL dies, and what its agent runs commands with. After PostgreSQL's own
# files are known.
- name: Place the watch of PostgreSQL
  pgha.cluster.place:
    files: "{{ __stack_pacemaker_library_files + __stack_pacemaker_program_files.watch }}"

- name: Watch PostgreSQL
  ansible.builtin.include_tasks: program.yml
  vars:
    __stack_pacemaker_program: watch
