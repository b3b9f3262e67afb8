---
# SPDX-License-Identifier: GPL-3.0-or-later
# Not every kernel supports nftables' inet family. That is an error only if ports are to be restricted.
- name: Check that the kernel supports nftables
  ansible.builtin.command:
    argv: "{{ __host_filter_probe }}"
  register: __host_filters
  changed_when: false
  failed_when: __host_filters.rc not in [0, 1] or (__host_filters.rc == 1 and __host_restricted | length > 0)
  when: not __host_info.filters and (not ansible_check_mode or 'nftables' in host_installed.split())
  check_mode: false

- name: Write /etc/hosts and the exclusions from unattended upgrades, and load the packet filter rules
  pgha.cluster.place:
    files: "{{ __host_files + (__host_rules_files if __host_has_filters else []) }}"
    services: "{{ __host_disabled_services + ([__host_rules_service] if __host_has_filters else []) }}"

# `netplan apply` and `networkctl reconfigure` remove foreign addresses (observed with systemd 252), which disconnects clients until the
# cluster manager's next monitor. systemd-networkd reads this file when it starts or reloads.
- name: Keep systemd-networkd from removing the VIPs
  pgha.cluster.place:
    files:
      - {path: "/etc/systemd/network/{{ item }}.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/network/{{ item }}.d/pgha.conf"
        mode: "0644"
        content: |
          [Network]
          KeepConfiguration=yes
  loop: "{{ __host_info.networks }}"

# A container shares its host's kernel, so only its network settings are its own.
- name: Apply the kernel settings
  pgha.cluster._node:
    call: common.deploy.host_state.set_kernel
    with:
      settings: >-
        {{ __host_kernel_settings if __host_own_kernel
        else __host_kernel_settings | dict2items | selectattr('key', 'in', __host_network_sysctl) | items2dict }}
      file: /etc/sysctl.d/50-pgha.conf
  vars:
    __host_kernel_settings: "{{ __host_sysctl | combine(__host_network_sysctl, host_sysctl) }}"
  when:
    - __host_own_kernel or __host_info.network_settings_writable
    - not ansible_check_mode or 'procps' in host_installed.split()

- name: Enable time synchronisation
  ansible.builtin.systemd_service:
    name: "{{ __host_time_service }}"
    state: started
    enabled: true
  # In check mode the package may not be installed.
  when: __host_own_clock and (not ansible_check_mode or __host_time_package in host_installed.split())
