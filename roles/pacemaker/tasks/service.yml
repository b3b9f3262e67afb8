---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the drop-ins of Pacemaker, and run it with the attrd resync daemon
  pgha.cluster.place:
    programs: "{{ {__pacemaker_recall: 'daemons.attrd_resync'} }}"
    files: "{{ __pacemaker_recall_files + __pacemaker_addition_files }}"
    services:
      # Never restarted, because that would stop its resources.
      - {name: pacemaker.service, start: "{{ pacemaker_enabled }}"}
      - name: "{{ __pacemaker_recall_unit | basename }}"
        files: [/usr/lib/pgha/current, "{{ __pacemaker_recall }}", "{{ __pacemaker_recall_unit }}"]

- name: Start a Pacemaker that does not start at boot
  ansible.builtin.systemd_service:
    name: pacemaker
    state: started
  when: not pacemaker_enabled | bool and not (ansible_check_mode and __pacemaker_install is changed)
