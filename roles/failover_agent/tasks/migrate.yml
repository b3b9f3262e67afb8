---
# SPDX-License-Identifier: GPL-3.0-or-later
# After `service`: until its restart, the agent of that release ran from there.
- name: Remove the unversioned code of release 0.1.0
  pgha.cluster.place:
    files: [{path: /usr/lib/pgha/ansible_collections, state: absent}]
  when: host_running is not defined or 'pgha-agent.service' in host_running.split()
