---
# SPDX-License-Identifier: GPL-3.0-or-later
# Copies the service's directory to the new file system, which will be mounted over it. Only if the file system is empty or holds an
# unfinished copy: a disk that has been in use has newer data than a freshly installed package.
- name: List the files on the disk
  ansible.builtin.find:
    paths: "{{ __stack_drbd_first_mount }}"
    file_type: any
    hidden: true
    excludes: [lost+found]
  register: __stack_drbd_found

- name: Copy the service's directory to the disk
  when: __stack_drbd_found.matched == 0 or __stack_drbd_unfinished in __stack_drbd_found.files | map(attribute='path')
  vars:
    __stack_drbd_unfinished: "{{ __stack_drbd_first_mount }}/.pgha-unfinished"
  block:
    # Otherwise a file that has since been deleted, or that did not fit, would remain.
    - name: Remove the files of an interrupted copy
      ansible.builtin.file:
        path: "{{ __stack_drbd_leftover }}"
        state: absent
      loop: "{{ __stack_drbd_found.files | map(attribute='path') | difference([__stack_drbd_unfinished]) }}"
      loop_control:
        loop_var: __stack_drbd_leftover

    - name: Mark the copy as unfinished
      ansible.builtin.file:
        path: "{{ __stack_drbd_unfinished }}"
        state: touch
        mode: "0600"

    # Including the directory itself, because a service that runs as its own user writes there.
    - name: Copy the files with their owner and mode
      ansible.builtin.command:
        argv: [cp, --archive, "{{ __stack_drbd_mount }}/.", "{{ __stack_drbd_first_mount }}"]
      changed_when: true

    # Otherwise a power loss could leave empty files and no marker.
    - name: Flush the file system
      ansible.builtin.command:
        argv: [sync, --file-system, "{{ __stack_drbd_first_mount }}"]
      changed_when: false

    - name: Mark the copy as finished
      ansible.builtin.file:
        path: "{{ __stack_drbd_unfinished }}"
        state: absent
