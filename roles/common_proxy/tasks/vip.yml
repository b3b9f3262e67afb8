---
# SPDX-License-Identifier: GPL-3.0-or-later
# Moves `common_proxy_layout.vip` between the proxy hosts. One on which a proxy has stopped gives it up.
- name: Install keepalived's check of the proxies
  pgha.cluster.place:
    files:
      - {path: /usr/local/sbin/pgha-proxies-listen, mode: "0755", content: "{{ lookup('ansible.builtin.template', 'pgha-proxies-listen.j2') }}"}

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
