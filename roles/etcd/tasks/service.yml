---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check which members have data
  pgha.cluster._node:
    call: etcd.member.inspect
    with:
      member: "{{ __etcd_member }}"
  register: __etcd_inspected

- name: Run those members, and restart them one at a time
  pgha.cluster._node:
    call: etcd.member.start
    with:
      member: "{{ __etcd_member }}"
      found: "{{ __etcd_found }}"
      replace: "{{ etcd_replace_member }}"
      files: ["{{ __etcd_directory }}/ca.crt", "{{ __etcd_directory }}/member.crt", "{{ __etcd_unit }}"]
  throttle: 1

- name: Form the cluster, or add and remove members one at a time
  pgha.cluster._node:
    call: etcd.member.join
    with:
      member: "{{ __etcd_member }}"
      found: "{{ __etcd_found }}"
      replace: "{{ etcd_replace_member }}"
  throttle: 1

- name: Wait until the member has a quorum
  pgha.cluster._node:
    call: etcd.member.wait
    with:
      member: "{{ __etcd_member }}"
