---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the first primary.
- name: Start or skip the initial synchronization
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: "{{ {'skip': 'first_sync_skipped', 'full': 'first_sync_started'}[__stack_drbd_compared.first_sync.action] }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  when: __stack_drbd_compared.first_sync.action != 'none'

- name: Promote the DRBD resource
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: primary
    wait: "{{ stack_drbd_wait_seconds }}"

# After a primary fails, DRBD resynchronizes every extent in its activity log. Discarding the device in mkfs would touch all of them.
- name: Create the file system, unless it exists
  community.general.filesystem:
    opts: -L {{ __drbd_prepared.label }} -E nodiscard
    dev: "{{ __stack_drbd_device }}"
    fstype: ext4

- name: Mount the new file system
  ansible.posix.mount:
    src: "{{ __stack_drbd_device }}"
    path: "{{ __stack_drbd_first_mount }}"
    fstype: ext4
    state: ephemeral

- name: Create the initial data
  ansible.builtin.include_tasks: "{{ 'init_unit_data.yml' if __stack_drbd_unit | bool else 'init_postgresql_data.yml' }}"

- name: Unmount the file system
  ansible.posix.mount:
    path: "{{ __stack_drbd_first_mount }}"
    state: unmounted

# The resource stays promoted, so that Pacemaker starts the service on the node that the data came from.
