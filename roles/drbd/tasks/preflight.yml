---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Refuse what DRBD could not run
  ansible.builtin.assert:
    that:
      - __drbd_packages is defined
      - drbd_resource is regex('^[a-zA-Z][a-zA-Z0-9_-]*$')
      - drbd_servers | length == 2
      - drbd_servers | map(attribute='name') | unique | length == 2
      - drbd_servers | map(attribute='address') | unique | length == 2
      - drbd_servers | map(attribute='id') | unique | length == 2
      - __drbd_mine | length == 1
    fail_msg: >-
      Give drbd_servers two servers with their own name, address and number, named as `uname -n` names them (this one
      is {{ ansible_facts['nodename'] }}), on a platform that this role knows.
    quiet: true

- name: Refuse a secret that DRBD cannot take
  ansible.builtin.assert:
    that: drbd_secret is regex('^[a-zA-Z0-9]{20,63}$')
    fail_msg: drbd_secret needs 20 to 63 letters and digits.
    quiet: true
  no_log: true

- name: Refuse a time that systemd does not know
  ansible.builtin.command:
    argv: [systemd-analyze, calendar, "{{ drbd_verify_schedule }}"]
  changed_when: false
  check_mode: false
  when: drbd_verify_schedule != ''

- name: Ask the kernel
  pgha.cluster.drbd_info:
    resource: "{{ drbd_resource }}"
  register: __drbd_kernel

# Before the file is placed: whoever adjusts the device to it next, the cluster's agent too, takes the disk away.
- name: Refuse another disk, or another name for it, under a device that runs
  ansible.builtin.assert:
    that: __drbd_kernel.drbd.attached in ['', (__drbd_mine | first).disk]
    fail_msg: >-
      {{ drbd_resource }} runs on {{ __drbd_kernel.drbd.attached }} here, and is to have {{ (__drbd_mine | first).disk }}. DRBD would
      let go of the disk that it runs on, also where both names mean the same one. Take the name back. To change it, let the
      cluster take the disk of one server down first (crm node standby), and change it for that server alone.
    quiet: true

- name: Refuse another number for a device that runs
  ansible.builtin.assert:
    that: (__drbd_kernel.drbd.resource or {}).minor | default(drbd_minor) | int == drbd_minor | int
    fail_msg: >-
      {{ drbd_resource }} runs as /dev/drbd{{ (__drbd_kernel.drbd.resource or {}).minor | default('') }} here, and drbd_minor is
      {{ drbd_minor }}. DRBD would take the device away from the service that has it mounted. Take the number back.
    quiet: true

- name: Refuse a kernel without DRBD
  ansible.builtin.assert:
    that: __drbd_kernel.drbd.module.available | length > 0
    fail_msg: >-
      The kernel {{ ansible_facts['kernel'] }} has no module drbd. {{ __drbd_kernel_package }} has it, some cloud kernels
      have not: install it and boot it. A container shares its host's kernel and cannot have one.
    quiet: true
