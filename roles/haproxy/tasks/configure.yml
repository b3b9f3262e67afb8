---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Configure and run HAProxy
  pgha.cluster.place:
    files:
      - {path: "{{ __haproxy_file | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __haproxy_script }}", mode: "0644", content: "{{ lookup('ansible.builtin.file', 'old-worker.lua', rstrip=false) }}"}
      - path: "{{ __haproxy_file }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'haproxy.cfg.j2') }}"
        validate: /usr/sbin/haproxy -c -f %s
      - path: "{{ __haproxy_unit }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', '../common_proxy/templates/proxy.service.j2') }}"
    services:
      - name: "{{ __haproxy_unit | basename }}"
        files: ["{{ __haproxy_file }}", "{{ __haproxy_script }}"]
        on_change: reloaded
        start: "{{ not haproxy_managed }}"
  vars:
    __common_proxy_service: "{{ __haproxy_service }}"
