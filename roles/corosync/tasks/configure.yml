---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before any file is written: a node that reboots would read a configuration that the others have not applied.
- name: Check that the running cluster can apply the configuration
  pgha.cluster.corosync_apply:
    content: "{{ lookup('ansible.builtin.template', 'corosync.conf.j2') }}"
  check_mode: true
  changed_when: false

# In check mode before the first deployment there is no directory to compare with.
- name: Configure Corosync
  when: not (ansible_check_mode and __corosync_install is changed)
  block:
    - name: Install the cluster key
      pgha.cluster.place:
        files:
          - {path: /etc/corosync/authkey, mode: "0400", content: "{{ corosync_key }}"}
      diff: false
      no_log: true

    - name: Write corosync.conf and the corosync-qdevice options
      pgha.cluster.place:
        files: "{{ [__corosync_file] + ([__corosync_qdevice_file] if __corosync_has_qdevice | bool else []) }}"
      vars:
        __corosync_qdevice_file:
          path: "{{ __corosync_qdevice_defaults }}"
          mode: "0644"
          content: "{{ lookup('ansible.builtin.template', 'corosync-qdevice.j2') }}"

    - name: Set up the certificate for the witness
      ansible.builtin.include_tasks:
        file: qdevice.yml
        apply:
          tags: [corosync_configure]
      when: __corosync_has_qdevice | bool
