---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

# pg_hba.conf sees only the address of the proxy, so the sources have to be checked here.
- name: Refuse an incomplete HAProxy configuration
  ansible.builtin.assert:
    that: __haproxy_packages is defined and haproxy_nodes | length > 0 and haproxy_sources | length > 0 and haproxy_max_connections | int > 0
    fail_msg: Set haproxy_nodes, haproxy_sources and a positive haproxy_max_connections. The role supports Debian 12 and 13.
    quiet: true

- name: Install HAProxy
  ansible.builtin.include_role:
    name: pgha.cluster.common_proxy
  vars:
    __common_proxy: {cluster: "{{ haproxy_cluster }}", packages: "{{ __haproxy_packages }}", unit: haproxy.service}

- name: Configure and run HAProxy
  ansible.builtin.import_tasks: configure.yml
  when: common_proxy_installed
