---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point, for when the stanza exists.
- name: Start the timers, and remove those that are turned off
  pgha.cluster.place:
    files: "{{ __pgbackrest_timers.files }}"
    services: "{{ __pgbackrest_timers.services }}"
