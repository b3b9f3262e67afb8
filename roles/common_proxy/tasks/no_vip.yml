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

- name: Stop and disable keepalived
  ansible.builtin.systemd_service:
    name: keepalived.service
    state: stopped
    enabled: false
  when: __common_proxy_instance.paths | length > 0
