---
# SPDX-License-Identifier: GPL-3.0-or-later
# A cluster that pacemaker does not run yet, on a disk that both servers reach. Interrupted anywhere, all of it can be done
# again. Nothing but the file system is written before it is proven that the other server reads it.
- name: Look at the disk
  pgha.cluster.shared_disk_info:
    device: "{{ __stack_drbd_input_disk }}"
  register: __stack_drbd_seen

- name: Refuse two disks that differ
  pgha.cluster.shared_disk_check:
    servers: "{{ hostvars | pgha.cluster.disks(ansible_play_hosts, '__stack_drbd_seen') }}"

- name: Make the file system, unless there is one
  pgha.cluster.shared_disk:
    device: "{{ __stack_drbd_input_disk }}"
    cluster: "{{ __stack_drbd_input_cluster_name }}"
    overwrite_signature: "{{ stack_drbd_overwrite_signature }}"
  when: inventory_hostname == __stack_drbd_input_primary

- name: Make the first data
  block:
    # By its device's other name, by which a mount of it could not be recognized.
    - name: Unmount what an interrupted run has left mounted
      ansible.posix.mount:
        path: "{{ __stack_drbd_first_mount }}"
        state: unmounted
      when: inventory_hostname == __stack_drbd_input_primary

    - name: Mount the file system
      ansible.posix.mount:
        src: "{{ __stack_drbd_input_disk }}"
        path: "{{ __stack_drbd_first_mount }}"
        fstype: ext4
        state: ephemeral
      when: inventory_hostname == __stack_drbd_input_primary

    - name: Look at the disk that one server has mounted
      pgha.cluster.shared_disk_info:
        device: "{{ __stack_drbd_input_disk }}"
      register: __stack_drbd_seen

    - name: Refuse a disk that the other server does not read
      pgha.cluster.shared_disk_check:
        servers: "{{ hostvars | pgha.cluster.disks(ansible_play_hosts, '__stack_drbd_seen') }}"
        holder: "{{ __stack_drbd_input_primary }}"

    - name: Make the first data
      ansible.builtin.include_tasks: "{{ 'unit_contents.yml' if __stack_drbd_unit | bool else 'contents.yml' }}"
      when: inventory_hostname == __stack_drbd_input_primary
  always:
    - name: Leave the disk to the cluster
      ansible.posix.mount:
        path: "{{ __stack_drbd_first_mount }}"
        state: unmounted
      when: inventory_hostname == __stack_drbd_input_primary
