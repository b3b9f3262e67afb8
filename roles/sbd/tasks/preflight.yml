---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before the installation: the package makes Corosync depend on sbd, which does not start without a watchdog.
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Load the watchdog's kernel module
  community.general.modprobe:
    name: "{{ sbd_module }}"
  register: __sbd_loaded
  when: sbd_module | length > 0

- name: Look for the watchdog
  ansible.builtin.stat:
    path: "{{ sbd_device }}"
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: __sbd_found

- name: Check that the node has a watchdog
  ansible.builtin.assert:
    that: __sbd_found.stat.ischr | default(false) or (ansible_check_mode and __sbd_loaded is changed)
    fail_msg: >-
      {{ inventory_hostname }} has no watchdog {{ sbd_device }}. Enable one in the firmware or the hypervisor, and name its kernel
      module, such as iTCO_wdt or i6300esb. As a last resort, use the module softdog.
    quiet: true
