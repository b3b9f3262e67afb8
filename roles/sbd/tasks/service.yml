---
# SPDX-License-Identifier: GPL-3.0-or-later
# Corosync starts them. sbd refuses a manual start.
- name: Enable sbd and the boot delay
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: true
    daemon_reload: true
  loop: ["{{ __sbd_delay_unit | basename }}", sbd.service]
  when: not (ansible_check_mode and __sbd_placed is changed)
