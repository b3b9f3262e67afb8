---
# SPDX-License-Identifier: GPL-3.0-or-later
# On a shared witness each cluster has its own relay and port.
- name: Search for another cluster's relay on this port
  pgha.cluster._node:
    call: common.deploy.host_state.find
    with:
      directory: "{{ __vote_relay_directory }}"
      pattern: "**/*.cfg"
      line: '\s*bind .*:{{ vote_relay_port }}$'
  register:
    __vote_relay_others: _task.result.paths | default([]) | difference([__vote_relay_file])

- name: Refuse a port that another cluster uses
  ansible.builtin.assert:
    that: __vote_relay_others | length == 0
    fail_msg: >-
      Port {{ vote_relay_port }} on {{ inventory_hostname }} is already used by
      {{ __vote_relay_others | join(', ') }}. Choose another one with pgha_relay_port.
    quiet: true

# HAProxy validates the file before it is installed.
- name: Write the configuration and the unit of the relay
  pgha.cluster.place:
    files:
      - {path: "{{ __vote_relay_directory }}", state: directory, mode: "0755"}
      - path: "{{ __vote_relay_file }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'relay.cfg.j2') }}"
        validate: "{{ '/usr/sbin/haproxy -c -f %s' if not (ansible_check_mode and __vote_relay_install is changed) else '' }}"
      - path: "/etc/systemd/system/{{ __vote_relay_unit }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'relay.service.j2') }}"
