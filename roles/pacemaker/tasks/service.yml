---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start pacemaker, now and at boot
  ansible.builtin.systemd_service:
    name: pacemaker
    state: started
    enabled: "{{ pacemaker_enabled }}"
    # Whichever run has placed what belongs to the unit.
    daemon_reload: true
  register: __pacemaker_started
  when: >-
    not (ansible_check_mode and __pacemaker_install is changed)
    and not (pacemaker_enabled and 'pacemaker.service' in (host_running | default('')).split() and not corosync_moved | default(false))

# For the next start, in whichever way it comes, where it runs already.
- name: Let systemd know what the unit has got
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: __pacemaker_placed is changed and __pacemaker_started is skipped and not ansible_check_mode

- name: Let nothing be lost, now and at boot
  pgha.cluster.daemon:
    name: "{{ __pacemaker_recall_unit | basename }}"
    files: [/usr/lib/pgha/current, "{{ __pacemaker_recall }}", "{{ __pacemaker_recall_unit }}"]
  when: not (ansible_check_mode and __pacemaker_placed is changed)
