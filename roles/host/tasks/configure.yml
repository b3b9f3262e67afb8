---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Know the other servers without any name server
  ansible.builtin.blockinfile:
    path: /etc/hosts
    marker: "# {mark} pgha.cluster"
    block: |
      {% for server in host_servers %}
      {{ server.address }} {{ server.name }}
      {% endfor %}
    # A container's hosts file is a mount that cannot be replaced, only written.
    unsafe_writes: true

# `netplan apply` and `networkctl reconfigure` take away what is not their own, and cut clients off until the cluster has looked again. Seen with
# systemd 252. Read when systemd-networkd starts, or is told to load its files.
- name: Let systemd-networkd keep the addresses that move
  pgha.cluster.place:
    files:
      - {path: "/etc/systemd/network/{{ item }}.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/network/{{ item }}.d/pgha.conf"
        mode: "0644"
        content: |
          [Network]
          KeepConfiguration=yes
  loop: "{{ __host_there.networks }}"

# A container shares its host's kernel: there the settings are the host's to make.
- name: Set what the kernel has to do for a database server
  ansible.posix.sysctl:
    name: "{{ item.name }}"
    value: "{{ item.value }}"
    # Asked of the kernel, too: a run that ended between the file and the kernel leaves the file as it should be.
    sysctl_set: true
    sysctl_file: /etc/sysctl.d/50-pgha.conf
  loop: "{{ __host_sysctl | combine(host_sysctl) | dict2items(key_name='name', value_name='value') }}"
  loop_control:
    label: "{{ item.name }}={{ item.value }}"
  when: __host_own_kernel

- name: Synchronise the time
  ansible.builtin.systemd_service:
    name: "{{ __host_time_service }}"
    state: started
    enabled: true
  # A check run has not installed it.
  when: __host_own_clock and (not ansible_check_mode or __host_time_package in host_installed.split())

# Not every kernel filters both families in one table. Where nothing is to be closed, that is no reason to fail.
- name: See whether the kernel has packet rules
  ansible.builtin.command:
    argv: "{{ __host_filter_probe }}"
  register: __host_filters
  changed_when: false
  failed_when: __host_filters.rc not in [0, 1] or (__host_filters.rc == 1 and host_firewall | length > 0)
  when: not __host_there.filters and (not ansible_check_mode or 'nftables' in host_installed.split())
  check_mode: false

- name: Place and load the packet rules
  ansible.builtin.include_tasks: rules.yml
  when: __host_filters.rc | default(0) == 0
