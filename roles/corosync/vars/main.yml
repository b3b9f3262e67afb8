---
# SPDX-License-Identifier: GPL-3.0-or-later
__corosync_has_qdevice: "{{ corosync_qdevice | length > 0 }}"
__corosync_two_node: "{{ corosync_nodes | length == 2 and not (__corosync_has_qdevice | bool) }}"
__corosync_links: "{{ corosync_nodes | map(attribute='addresses') | map('length') | unique }}"
__corosync_wanted: "{{ __corosync_packages + (__corosync_qdevice_packages if __corosync_has_qdevice | bool else []) }}"
__corosync_file:
  path: /etc/corosync/corosync.conf
  mode: "0644"
  content: "{{ lookup('ansible.builtin.template', 'corosync.conf.j2') }}"
  validate: corosync -t -c %s
# The node of this play that applies a changed configuration last: only then do all nodes know a new node.
__corosync_last: "{{ (ansible_play_hosts | select('in', corosync_nodes | map(attribute='name') | list) | list)[-1:] }}"
