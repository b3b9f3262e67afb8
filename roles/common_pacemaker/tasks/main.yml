---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs pgha-watch, which reports a PostgreSQL crash to Pacemaker immediately, and the libraries that the resource agents use.
# `__common_pacemaker_extra_files` are written in the same module run, after the libraries. Needs the PostgreSQL paths.
- name: Install pgha-watch and the files of the resource agent
  pgha.cluster.place:
    files: "{{ __common_pacemaker_library_files + __common_pacemaker_extra_files | default([]) + __common_pacemaker_watch_files }}"

- name: Run pgha-watch, now and at boot
  pgha.cluster.daemon:
    name: pgha-watch.service
    files: "{{ __common_pacemaker_watch_files | map(attribute='path') }}"
