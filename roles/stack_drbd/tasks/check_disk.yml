---
# SPDX-License-Identifier: GPL-3.0-or-later
# Read-only checks on a database node, before anything is installed and also in check mode. Without them, a missing or foreign disk
# would only fail the deploy near its end.
- name: Check that the host name matches the inventory
  ansible.builtin.assert:
    that: __stack_drbd_hostname == inventory_hostname
    fail_msg: >-
      The host name of {{ inventory_hostname }} is {{ __stack_drbd_hostname }}, but DRBD needs the inventory name. Run on that node:
      hostnamectl set-hostname {{ inventory_hostname }}
      (if cloud-init sets the name at boot, also set preserve_hostname: true in /etc/cloud/cloud.cfg). Nothing was changed.
    quiet: true
  when: not (__stack_drbd_shared | bool)

- name: Check that no tablespace is outside the cluster's disk
  ansible.builtin.assert:
    that: postgresql_tablespace_directories | default([]) | length == 0
    fail_msg: >-
      postgresql_tablespace_directories cannot be used with the drbd stack, because only the disk moves in a failover. Remove the
      variable, and create tablespace directories on that disk, next to the primary's data directory.
    quiet: true

- name: Check that DRBD has no other resources
  ansible.builtin.assert:
    that: __stack_drbd_foreign_resources | length == 0
    fail_msg: >-
      DRBD on {{ inventory_hostname }} already has other resources: {{ __stack_drbd_foreign_resources | join(', ') }}. A deploy would replace DRBD's
      global settings, and those resources would not start at the next boot. Use nodes without DRBD resources. Nothing was changed.
    quiet: true
  when: not (__stack_drbd_shared | bool or stack_drbd_discovered.disk.configured)

- name: Check that DRBD can use the disk
  pgha.cluster._node:
    call: storage.drbd.backing.prepare
    with:
      resource: "{{ __stack_drbd_resource }}"
      device: "{{ pgha_config.disk }}"
      cluster: "{{ __stack_drbd_new_cluster }}"
      overwrite_signature: "{{ drbd_overwrite_signature | default('') }}"
  check_mode: true
  changed_when: false
  diff: false
  when:
    - not (__stack_drbd_shared | bool)
    - stack_drbd_discovered.disk.generations is none
    # A configured resource has the disk's earlier path. The drbd role checks that it is the same disk when it rewrites the file.
    - not stack_drbd_discovered.disk.configured

- name: Check that the shared disk holds no other data
  pgha.cluster._node:
    call: storage.shared_disk.backing.prepare
    with:
      device: "{{ pgha_config.disk }}"
      cluster: "{{ pgha_config.cluster_name }}"
      overwrite_signature: "{{ stack_drbd_overwrite_signature }}"
  check_mode: true
  changed_when: false
  diff: false
  when:
    - __stack_drbd_shared | bool
    - not (__stack_drbd_configured | bool)
    - inventory_hostname == pgha_config.primary
