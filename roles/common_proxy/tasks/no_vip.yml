---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops a keepalived that has moved the proxies' VIP, and a check that is no longer needed.
# Any other keepalived belongs to the stack or to the operator.
- name: Look for the proxies' VRRP instance
  pgha.cluster._node:
    call: common.deploy.host_state.find
    with:
      directory: /etc/keepalived
      pattern: keepalived.conf
      line: .*/usr/local/sbin/pgha-proxies-listen
  register: __common_proxy_instance

- name: Stop and disable keepalived and its check
  pgha.cluster.place:
    files:
      - {path: "{{ __common_proxy_check_file }}", state: absent, only_if: "{{ not __common_proxy_by_pacemaker }}"}
    services:
      - {name: keepalived.service, stop: true, only_if: "{{ __common_proxy_instance.paths | length > 0 }}"}
      - {name: "{{ __common_proxy_check_unit | basename }}", stop: true, only_if: "{{ not __common_proxy_by_pacemaker }}"}
  when: __common_proxy_instance.paths | length > 0 or 'pgha-vip-check.service' in host_running | default('') | split
