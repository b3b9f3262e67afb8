---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs pgha-watch, which reports a PostgreSQL crash to Pacemaker immediately.
# A stack adds its own programs in `__common_pacemaker_extra_programs`. Needs the PostgreSQL paths.
- name: Install and run pgha-watch
  pgha.cluster.place:
    programs: "{{ __common_pacemaker_programs | combine(__common_pacemaker_extra_programs | default({})) }}"
    files: "{{ __common_pacemaker_watch_files }}"
    services:
      - name: pgha-watch.service
        files: [/usr/lib/pgha/current, "{{ __common_pacemaker_watch }}", /etc/systemd/system/pgha-watch.service]
