---
# SPDX-License-Identifier: GPL-3.0-or-later
# keepalived takes a file that is missing for "no fault", and forgets one whose directory is missing at its start. So they
# are there, and say no, before any service of a boot starts.
- name: Let the files that keepalived obeys be there from the boot on
  pgha.cluster.place:
    files:
      - path: /etc/tmpfiles.d/pgha-agent.conf
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'tmpfiles.conf.j2') }}"
  register: __stack_keepalived_tmpfiles

- name: Make them now
  ansible.builtin.command:
    argv: [systemd-tmpfiles, --create, /etc/tmpfiles.d/pgha-agent.conf]
  changed_when: true
  when: __stack_keepalived_tmpfiles is changed and not ansible_check_mode

# Whether the agent lives is asked here; what it says of the addresses comes by its files, at once. To ask that, too, would
# let the address wait for the next question.
- name: Move the addresses by VRRP
  ansible.builtin.include_role:
    name: pgha.cluster.keepalived
  vars:
    keepalived_instances: >-
      {{ inventory_hostname | pgha.cluster.vrrp_instances(__stack_keepalived_topology.database, __stack_keepalived_public,
      __stack_keepalived_topology.virtual, stack_keepalived_router_id) }}
    keepalived_address: "{{ __stack_keepalived_public[inventory_hostname] }}"
    keepalived_peers: ["{{ __stack_keepalived_public[__stack_keepalived_peer] }}"]
    keepalived_interface: "{{ ansible_facts | pgha.cluster.interface_of(__stack_keepalived_public[inventory_hostname]) }}"
    keepalived_track_files: "{{ __stack_keepalived_track_files }}"
    keepalived_check_command: /usr/bin/pgha-agent check alive
    keepalived_check_failures: "{{ stack_keepalived_timeouts.services.keepalived_check_failures }}"
    keepalived_notify_pipe: "{{ __stack_keepalived_run_directory }}/vrrp"
    keepalived_script_user: pgha-agent
