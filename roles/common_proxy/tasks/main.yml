---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs `__common_proxy.packages` for the cluster `__common_proxy.cluster`, and what all proxies share.
- name: Look for the proxies of another cluster
  ansible.builtin.find:
    paths: /etc
    patterns: "pgha-proxy.*"
    excludes: "pgha-proxy.{{ __common_proxy.cluster }}"
  register: __common_proxy_others

- name: Refuse to replace them
  ansible.builtin.assert:
    that: __common_proxy_others.matched == 0
    fail_msg: >-
      {{ inventory_hostname }} is the proxy of another cluster, and a host can serve only one. If that cluster is gone, delete
      {{ __common_proxy_others.files | map(attribute='path') | join(', ') }}.
    quiet: true

- name: Install the proxy
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __common_proxy.packages }}"

# Check mode goes no further on a host without the packages.
- name: Record whether the packages are installed
  ansible.builtin.set_fact:
    common_proxy_installed: "{{ not ansible_check_mode or __common_install is not changed }}"

# It would take the port at the next boot. One that is running belongs to the operator.
- name: Disable the package's own service
  ansible.builtin.systemd_service:
    name: "{{ __common_proxy.unit }}"
    enabled: false
  when: common_proxy_installed and __common_proxy.unit not in (host_running | default('')).split()

- name: Create the user of the proxies
  ansible.builtin.user:
    name: pgha-proxy
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin

- name: Install the configuration check
  pgha.cluster.place:
    files:
      - {path: "/etc/pgha-proxy.{{ __common_proxy.cluster }}", mode: "0644", content: "This host is a proxy of the cluster in this file's name.\n"}
      - {path: /usr/local/sbin/pgha-try-proxy, mode: "0755", content: "{{ lookup('ansible.builtin.file', 'pgha-try-proxy', rstrip=false) }}"}
