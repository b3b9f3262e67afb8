---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the corosync-qnetd options
  pgha.cluster.place:
    files:
      - path: "{{ __vote_host_defaults }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'corosync-qnetd.j2') }}"
