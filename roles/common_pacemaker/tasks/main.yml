---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs pgha-watch, which reports a PostgreSQL crash to Pacemaker immediately.
# A stack adds its own in `__common_pacemaker_extra_programs` and `__common_pacemaker_extra_files`. Needs the PostgreSQL paths.
- name: Install the Python programs
  pgha.cluster.node_code:
    programs: "{{ __common_pacemaker_programs | combine(__common_pacemaker_extra_programs | default({})) }}"

- name: Install the units and the files of the resource agent
  pgha.cluster.place:
    files: "{{ __common_pacemaker_extra_files | default([]) + __common_pacemaker_watch_files }}"

- name: Run pgha-watch, now and at boot
  pgha.cluster.daemon:
    name: pgha-watch.service
    files: [/usr/lib/pgha/current, "{{ __common_pacemaker_watch }}", /etc/systemd/system/pgha-watch.service]
