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
  when: common_proxy_installed
  block:
    - name: Write the configuration and the unit of HAProxy
      pgha.cluster.place:
        files:
          - {path: "{{ __haproxy_file | dirname }}", state: directory, mode: "0755"}
          - path: "{{ __haproxy_file }}"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', 'haproxy.cfg.j2') }}"
            validate: /usr/sbin/haproxy -c -f %s
          - path: "{{ __haproxy_unit }}"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', '../common_proxy/templates/proxy.service.j2') }}"
      vars:
        __common_proxy_service: "{{ __haproxy_service }}"

    - name: Run HAProxy
      pgha.cluster.daemon:
        name: "{{ __haproxy_unit | basename }}"
        files: ["{{ __haproxy_file }}"]
        on_change: reloaded
        start: "{{ not haproxy_managed }}"
