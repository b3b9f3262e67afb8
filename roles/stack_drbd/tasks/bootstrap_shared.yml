---
# SPDX-License-Identifier: GPL-3.0-or-later
# Bootstraps a shared disk before Pacemaker manages it. Every step can be repeated after an interruption. Only the file system is
# written until it is verified that the peer sees the same disk.
- name: Inspect the shared disk
  pgha.cluster.shared_disk_info:
    device: "{{ pgha_config.disk }}"
  register: __stack_drbd_shared_disk

- name: Check that both nodes see the same disk
  pgha.cluster._check:
    call: storage.shared_disk.backing.compare
    with:
      disks: "{{ __stack_drbd_disks }}"

- name: Create the file system, unless it exists
  pgha.cluster._node:
    call: storage.shared_disk.backing.prepare
    with:
      device: "{{ pgha_config.disk }}"
      cluster: "{{ pgha_config.cluster_name }}"
      overwrite_signature: "{{ stack_drbd_overwrite_signature }}"
  when: inventory_hostname == pgha_config.primary

- name: Verify the disk and create the initial data
  block:
    # It may be mounted under another name of the device, which the next task would not recognize.
    - name: Unmount what an interrupted run left mounted
      ansible.posix.mount:
        path: "{{ __stack_drbd_first_mount }}"
        state: unmounted
      when: inventory_hostname == pgha_config.primary

    - name: Mount the file system
      ansible.posix.mount:
        src: "{{ pgha_config.disk }}"
        path: "{{ __stack_drbd_first_mount }}"
        fstype: ext4
        state: ephemeral
      when: inventory_hostname == pgha_config.primary

    - name: Inspect the shared disk while it is mounted
      pgha.cluster.shared_disk_info:
        device: "{{ pgha_config.disk }}"
      register: __stack_drbd_shared_disk

    - name: Check that the peer sees the mount
      pgha.cluster._check:
        call: storage.shared_disk.backing.compare
        with:
          disks: "{{ __stack_drbd_disks }}"
          holder: "{{ pgha_config.primary }}"

    - name: Create the initial data
      ansible.builtin.include_tasks: "{{ 'init_unit_data.yml' if __stack_drbd_unit | bool else 'init_postgresql_data.yml' }}"
      when: inventory_hostname == pgha_config.primary
  always:
    - name: Unmount the file system
      ansible.posix.mount:
        path: "{{ __stack_drbd_first_mount }}"
        state: unmounted
      when: inventory_hostname == pgha_config.primary
