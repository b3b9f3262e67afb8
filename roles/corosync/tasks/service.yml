---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run Corosync
  when: not (ansible_check_mode and __corosync_install is changed)
  block:
    - name: Start and enable Corosync
      pgha.cluster.place:
        services: [{name: corosync.service}]
      when: (__corosync_left | default({})) is changed or 'corosync.service' not in (host_running | default('')).split()

    # Every node has the new file by now, as a reload affects all of them at once. Only one node restarts at a time.
    - name: Apply the changed configuration
      pgha.cluster._node:
        call: pacemaker.corosync_config.apply
        with:
          content: "{{ lookup('ansible.builtin.template', 'corosync.conf.j2') }}"
          qdevice_files: "{{ __corosync_qdevice_files if __corosync_has_qdevice | bool else [] }}"
          complete: "{{ inventory_hostname in __corosync_last }}"
          wait: "{{ corosync_wait }}"
      vars:
        # Not corosync.conf: if corosync-qdevice restarts while a node joins, Corosync cannot complete the membership until
        # sync_timeout expires, and no failover can start before that.
        __corosync_qdevice_files:
          - "{{ __corosync_qdevice_defaults }}"
          - "{{ __corosync_qdevice_database }}"
      throttle: 1
      register: __corosync_applied

    # Stopping Corosync also stops Pacemaker and corosync-qdevice, so the list of running units may be stale.
    - name: Record that Corosync may have been restarted
      ansible.builtin.set_fact:
        corosync_moved: true
      when: (__corosync_left | default({})) is changed or __corosync_applied is changed

    # Last: it reads its settings from the running Corosync, and exits if there are none.
    - name: Start and enable corosync-qdevice
      pgha.cluster.place:
        services: [{name: corosync-qdevice.service}]
      when: >-
        __corosync_has_qdevice | bool
        and (corosync_moved | default(false) or 'corosync-qdevice.service' not in (host_running | default('')).split())
