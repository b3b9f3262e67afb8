---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs `__common_proxy.packages` for the cluster `__common_proxy.cluster`, and what all proxies share.
- name: Look for the proxies of another cluster
  pgha.cluster._node:
    call: common.deploy.host_state.find
    with:
      directory: /etc
      pattern: pgha-proxy.*
  register:
    __common_proxy_others: _task.result.paths | default([]) | difference(['/etc/pgha-proxy.' ~ __common_proxy.cluster])
  when: __common_proxy_first

- name: Refuse to replace them
  ansible.builtin.assert:
    that: __common_proxy_others | length == 0
    fail_msg: >-
      {{ inventory_hostname }} is the proxy of another cluster, and a host can serve only one. If that cluster is gone, delete
      {{ __common_proxy_others | join(', ') }}.
    quiet: true
  when: __common_proxy_first

- name: Install the proxy
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __common_proxy.packages }}"

- name: Create the user of the proxies, install the configuration check, and disable the package's own service
  pgha.cluster.place:
    account: {name: pgha-proxy}
    files:
      - {path: "/etc/pgha-proxy.{{ __common_proxy.cluster }}", mode: "0644", content: "This host is a proxy of the cluster in this file's name.\n"}
      - {path: /usr/local/sbin/pgha-try-proxy, mode: "0755", content: "{{ lookup('ansible.builtin.file', 'pgha-try-proxy', rstrip=false) }}"}
    services:
      # It would take the port at the next boot. One that is running belongs to the operator.
      - {name: "{{ __common_proxy.unit }}", start: false, only_if: "{{ __common_proxy.unit not in (host_running | default('')).split() }}"}
  # The role host has disabled the services of the packages that it has added for a stack.
  when: __common_proxy_first or __common_proxy.packages | first not in host_added | default([]) | intersect(__common_host_packages | default([]))

# Check mode goes no further on a host without the packages.
- name: Record whether the packages are installed
  ansible.builtin.set_fact:
    common_proxy_installed: "{{ not ansible_check_mode or __common_install is not changed }}"
    __common_proxy_cluster: "{{ __common_proxy.cluster }}"
