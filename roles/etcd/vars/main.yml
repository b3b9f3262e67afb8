---
# SPDX-License-Identifier: GPL-3.0-or-later
__etcd_directory: "/etc/pgha/etcd/{{ etcd_name }}"
__etcd_state: "/var/lib/pgha-etcd-{{ etcd_name }}"
__etcd_unit: "/etc/systemd/system/pgha-etcd-{{ etcd_name }}.service"
__etcd_bootstrap: "/run/pgha-etcd-{{ etcd_name }}.bootstrap"
__etcd_identity: "etcd-{{ etcd_name }}"
__etcd_address: "{{ etcd_members[inventory_hostname] }}"
# False in check mode before the first deploy.
__etcd_deployed: "{{ not (ansible_check_mode and __etcd_user is changed) }}"

__etcd_member:
  name: "{{ inventory_hostname }}"
  members: "{{ etcd_members }}"
  port: "{{ etcd_port }}"
  peer_port: "{{ etcd_peer_port }}"
  unit: "{{ __etcd_unit | basename }}"
  directory: "{{ __etcd_state }}"
  bootstrap: "{{ __etcd_bootstrap }}"
  tls: "{{ __etcd_directory }}"
__etcd_found: "{{ dict(etcd_members | zip(etcd_members | map('extract', hostvars, '__etcd_inspected'))) }}"
