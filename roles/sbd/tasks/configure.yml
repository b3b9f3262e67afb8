---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Configure sbd and the boot delay
  pgha.cluster.place:
    files:
      - path: "{{ __sbd_defaults }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'sbd.j2') }}"
      - path: "{{ __sbd_delay_unit }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-boot-delay.service.j2') }}"
  register: __sbd_placed
