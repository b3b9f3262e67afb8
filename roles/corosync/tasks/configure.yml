---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before any file is written: a node that reboots would read a configuration that the others have not applied.
- name: Check that the running cluster can apply the configuration
  pgha.cluster._node:
    call: pacemaker.corosync_config.apply
    with:
      content: "{{ lookup('ansible.builtin.template', 'corosync.conf.j2') }}"
  check_mode: true
  changed_when: false
  when: __corosync_packages is not subset(host_added | default([]))

# In check mode before the first deployment there is no directory to compare with.
- name: Configure Corosync
  when: not (ansible_check_mode and __corosync_install is changed)
  block:
    - name: Write the cluster key, corosync.conf and the corosync-qdevice options
      pgha.cluster.place:
        files:
          # Newer packages leave it to the unit, but the validation of corosync.conf needs it before the first start.
          - {path: /var/lib/corosync, state: directory, mode: "0755", force: false}
          - {path: /etc/corosync/authkey, mode: "0400", content: "{{ corosync_key }}", secret: true}
          - "{{ __corosync_file }}"
          - path: "{{ __corosync_qdevice_defaults }}"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', 'corosync-qdevice.j2') if __corosync_has_qdevice | bool else '' }}"
            only_if: "{{ __corosync_has_qdevice }}"

    - name: Set up the certificate for the witness
      ansible.builtin.include_tasks:
        file: qdevice.yml
        apply:
          tags: [corosync_configure]
      when: __corosync_has_qdevice | bool
