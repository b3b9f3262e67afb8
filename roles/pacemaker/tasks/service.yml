---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start and enable Pacemaker
  ansible.builtin.systemd_service:
    name: pacemaker
    state: started
    enabled: "{{ pacemaker_enabled }}"
    # An earlier, interrupted run may have written the drop-in.
    daemon_reload: true
  register: __pacemaker_started
  when: >-
    not (ansible_check_mode and __pacemaker_install is changed)
    and not (pacemaker_enabled and 'pacemaker.service' in (host_running | default('')).split() and not corosync_moved | default(false))

# If Pacemaker is already running, the drop-in must be loaded for its next start.
- name: Reload systemd for the changed drop-in
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: __pacemaker_placed is changed and __pacemaker_started is skipped and not ansible_check_mode

- name: Start and enable the attrd resync daemon
  pgha.cluster.daemon:
    name: "{{ __pacemaker_recall_unit | basename }}"
    files: [/usr/lib/pgha/current, "{{ __pacemaker_recall }}", "{{ __pacemaker_recall_unit }}"]
  when: not (ansible_check_mode and __pacemaker_placed is changed)
