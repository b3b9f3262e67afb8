---
# SPDX-License-Identifier: GPL-3.0-or-later
# One database server, before anything is installed there, and in check mode as well: what the deploy would say at its end of a
# disk that is not there, or is somebody's. Nothing is written.
- name: Refuse a server that calls itself something else
  ansible.builtin.assert:
    that: __stack_drbd_called == inventory_hostname
    fail_msg: >-
      {{ inventory_hostname }} calls itself {{ __stack_drbd_called }}. Run on it: hostnamectl set-hostname {{ inventory_hostname }}
      (where cloud-init sets the name at each boot, also preserve_hostname: true in /etc/cloud/cloud.cfg). Nothing was changed.
    quiet: true
  when: not (__stack_drbd_shared | bool)

- name: Refuse tablespaces, which would stay behind when the disk moves
  ansible.builtin.assert:
    that: postgresql_tablespace_directories | default([]) | length == 0
    fail_msg: >-
      postgresql_tablespace_directories is for servers that have their data each. On the stack drbd only the disk moves: take it out,
      and make the directory of a tablespace on that disk, beside the data directory of the primary.
    quiet: true

- name: Refuse to take DRBD from somebody else
  ansible.builtin.assert:
    that: __stack_drbd_others | length == 0
    fail_msg: >-
      DRBD on {{ inventory_hostname }} has {{ __stack_drbd_others | join(', ') }} already. The cluster would replace the settings
      that all its resources share, and nothing would bring that one up at the next boot. Take servers without it. Nothing was changed.
    quiet: true
  when: not (__stack_drbd_shared | bool or stack_drbd_discovered.disk.configured)

- name: Refuse a disk that cannot be replicated
  pgha.cluster.drbd_device:
    resource: "{{ __stack_drbd_resource }}"
    device: "{{ __stack_drbd_input_disk }}"
    cluster: "{{ __stack_drbd_new_cluster }}"
    overwrite_signature: "{{ drbd_overwrite_signature | default('') }}"
  check_mode: true
  changed_when: false
  diff: false
  when:
    - not (__stack_drbd_shared | bool)
    - stack_drbd_discovered.disk.generations is none
    # One that has its file knows the disk by the path that it had; whether it is the same the role sees when the file is new.
    - not stack_drbd_discovered.disk.configured

- name: Refuse a shared disk that holds something else
  pgha.cluster.shared_disk:
    device: "{{ __stack_drbd_input_disk }}"
    cluster: "{{ __stack_drbd_input_cluster_name }}"
    overwrite_signature: "{{ stack_drbd_overwrite_signature }}"
  check_mode: true
  changed_when: false
  diff: false
  when:
    - __stack_drbd_shared | bool
    - not (__stack_drbd_configured | bool)
    - inventory_hostname == __stack_drbd_input_primary
