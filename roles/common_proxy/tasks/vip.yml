---
# SPDX-License-Identifier: GPL-3.0-or-later
# Moves `common_proxy_layout.vip` between the proxy hosts. One that serves clients worse than another gives it up.
- name: Install the check of the proxies
  pgha.cluster.place:
    programs: {/usr/local/sbin/pgha-vip-check: proxy.vip_check}
    files:
      - path: /usr/local/sbin/pgha-proxies-listen
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-proxies-listen.j2') }}"
        only_if: "{{ not __common_proxy_by_pacemaker }}"
      - path: "{{ __common_proxy_check_file }}"
        owner: "{{ __common_proxy_service.user }}"
        mode: "0600"
        content: "{{ __common_proxy_check | to_nice_json }}\n"
        secret: true
      - {path: "{{ __common_proxy_check_unit }}", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'proxy.service.j2') }}"}
    services:
      - name: "{{ __common_proxy_check_unit | basename }}"
        files: ["{{ __common_proxy_check_unit }}", "{{ __common_proxy_check_file }}", /usr/lib/pgha/current]
  vars:
    __common_proxy_service: "{{ __common_proxy_check_service }}"

- name: Set up keepalived
  ansible.builtin.include_role:
    name: pgha.cluster.keepalived
  vars:
    keepalived_instances:
      - name: proxy
        router_id: "{{ common_proxy_router_id }}"
        priority: 100
        # A move disconnects the clients, so the VIP does not move back.
        preempt: false
        down_adverts: 3
        address: "{{ common_proxy_layout.vip }}/{{ common_proxy_layout.prefix }}"
        track_files: []
        tracked: true
    keepalived_address: "{{ common_proxy_layout.hosts[inventory_hostname] }}"
    keepalived_peers: "{{ common_proxy_layout.hosts.values() | reject('eq', keepalived_address) }}"
    keepalived_interface: "{{ ansible_facts | pgha.cluster.interface_of(keepalived_address) }}"
    keepalived_advert_seconds: 0.3
    keepalived_check_command: /usr/local/sbin/pgha-proxies-listen
    keepalived_check_seconds: 1
  when: not __common_proxy_by_pacemaker
