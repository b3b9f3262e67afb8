---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create and start the servers and their BMCs
  pgha.lab.lab_machines:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    image: "{{ __lab_image.image }}"
    guest: "{{ __lab_guest.volume | default('') }}"
    runtime: "{{ __lab_preflight.runtime }}"
    shares: "{{ lab_shares }}"

- name: Wait for SSH on the servers
  ansible.builtin.wait_for:
    host: "{{ __lab_server.addresses.values() | first }}"
    port: 22
    search_regex: OpenSSH
    timeout: "{{ lab_boot_seconds }}"
  loop: "{{ __lab_claim.lab.servers }}"
  loop_control:
    loop_var: __lab_server
    label: "{{ __lab_server.name }}"
  when: not ansible_check_mode

- name: Check that each BMC responds
  ansible.builtin.command:
    argv:
      - ipmitool
      - -I
      - lanplus
      - -C
      - "3"
      - -H
      - "{{ __lab_server.bmc_address }}"
      - -p
      - "{{ __lab_server.bmc_port }}"
      - -U
      - "{{ __lab_server.bmc_username }}"
      - -f
      - "{{ __lab_directory }}/bmc_password"
      - mc
      - guid
  loop: "{{ __lab_claim.lab.servers }}"
  loop_control:
    loop_var: __lab_server
    label: "{{ __lab_server.name }}"
  register: __lab_guid
  changed_when: false
  retries: 10
  delay: 1
  until: __lab_guid is success
