---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: reboots a host whose work another one has taken over. With `host_install_updates`, it installs all updates first.
- name: Install the updates
  ansible.builtin.import_tasks: ../../common/tasks/upgrade_system.yml
  when: host_install_updates

- name: Reboot
  ansible.builtin.reboot:
    msg: Rolling reboot by pgha.cluster
    reboot_timeout: "{{ host_reboot_seconds }}"
    # A container keeps the boot ID of its host.
    boot_time_command: systemctl show --property=UserspaceTimestamp --property=UserspaceTimestampMonotonic
    test_command: systemctl is-active multi-user.target
