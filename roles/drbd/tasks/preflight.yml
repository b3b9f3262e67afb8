---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Validate the DRBD variables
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
      drbd_servers needs two nodes with a unique name, address and ID, named as `uname -n` prints (this node
      is {{ ansible_facts['nodename'] }}). The platform must be one that this role supports.
    quiet: true

- name: Validate the shared secret
  ansible.builtin.assert:
    that: drbd_secret is regex('^[a-zA-Z0-9]{20,63}$')
    fail_msg: drbd_secret needs 20 to 63 letters and digits.
    quiet: true
  no_log: true

- name: Validate the verification schedule
  ansible.builtin.command:
    argv: [systemd-analyze, calendar, "{{ drbd_verify_schedule }}"]
  changed_when: false
  check_mode: false
  when: drbd_verify_schedule != ''

- name: Read the DRBD state
  pgha.cluster.drbd_info:
    resource: "{{ drbd_resource }}"
  register: __drbd_kernel

# Before the file is written: the next drbdadm adjust, also by the resource agent, would detach the disk.
- name: Check that the disk path of a running device is unchanged
  ansible.builtin.assert:
    that: __drbd_kernel.drbd.attached in ['', (__drbd_mine | first).disk]
    fail_msg: >-
      {{ drbd_resource }} is attached to {{ __drbd_kernel.drbd.attached }} on this node, but the inventory has
      {{ (__drbd_mine | first).disk }}. DRBD would detach the disk, even if both paths refer to the same one. Restore the old path.
      To change it, put one node into standby first (crm node standby), and change the path for that node only.
    quiet: true

- name: Check that the minor number of a running device is unchanged
  ansible.builtin.assert:
    that: (__drbd_kernel.drbd.resource or {}).minor | default(drbd_minor) | int == drbd_minor | int
    fail_msg: >-
      {{ drbd_resource }} runs as /dev/drbd{{ (__drbd_kernel.drbd.resource or {}).minor | default('') }} on this node, but drbd_minor is
      {{ drbd_minor }}. DRBD would remove the device while the service has it mounted. Restore the old number.
    quiet: true

- name: Check that the kernel has the DRBD module
  ansible.builtin.assert:
    that: __drbd_kernel.drbd.module.available | length > 0
    fail_msg: >-
      The kernel {{ ansible_facts['kernel'] }} has no module drbd; some cloud kernels lack it. Install and boot
      {{ __common_release.kernel }}. A container shares its host's kernel and cannot run DRBD.
    quiet: true
