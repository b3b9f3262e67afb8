---
# SPDX-License-Identifier: GPL-3.0-or-later
# Applies who may connect, to an HAProxy that is deployed. That is part of its only configuration file.
- name: Look for HAProxy
  pgha.cluster._node:
    call: proxy.installed.read_deployed
  register: __haproxy_deployed

- name: Apply who may connect to HAProxy
  ansible.builtin.import_tasks: configure.yml
  when: __haproxy_deployed.proxies.haproxy.configured
