---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops a keepalived that has moved the proxies' VIP. Any other belongs to the stack or to the operator.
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
      - {path: "{{ __common_proxy_check_file }}", state: absent}
    services:
      - {name: keepalived.service, stop: true}
      - {name: "{{ __common_proxy_check_unit | basename }}", stop: true}
  when: __common_proxy_instance.paths | length > 0
