---
# SPDX-License-Identifier: GPL-3.0-or-later
# Only after Pacemaker has stopped relying on the watchdog. An sbd that this role did not install is left alone.
- name: Look for the boot delay
  ansible.builtin.stat:
    path: "{{ __sbd_delay_unit }}"
    get_checksum: false
  register: __sbd_ours

- name: Disable sbd and the boot delay
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: false
  loop: [sbd.service, "{{ __sbd_delay_unit | basename }}"]
  when: __sbd_ours.stat.exists
