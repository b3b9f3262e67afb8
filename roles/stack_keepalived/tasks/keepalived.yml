---
# SPDX-License-Identifier: GPL-3.0-or-later
# keepalived treats a missing track file as "no fault", and ignores one whose directory is missing at startup. So the files
# are created at boot, before any service starts, with values that deny the VIPs.
- name: Configure the creation of keepalived's track files at boot
  pgha.cluster.place:
    files:
      - path: /etc/tmpfiles.d/pgha-agent.conf
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'tmpfiles.conf.j2') }}"
  register: __stack_keepalived_tmpfiles

- name: Create the track files
  ansible.builtin.command:
    argv: [systemd-tmpfiles, --create, /etc/tmpfiles.d/pgha-agent.conf]
  changed_when: true
  when: __stack_keepalived_tmpfiles is changed and not ansible_check_mode

# The check command only tests that pgha-agent is alive. VIP changes arrive through the track files, which take effect
# immediately; through the check they would wait for its next run.
- name: Install and configure keepalived
  ansible.builtin.include_role:
    name: pgha.cluster.keepalived
  vars:
    keepalived_instances: >-
      {{ inventory_hostname | pgha.cluster.vrrp_instances(pgha_topology.database, __stack_keepalived_public,
      pgha_topology.virtual, stack_keepalived_router_id) }}
    keepalived_address: "{{ __stack_keepalived_public[inventory_hostname] }}"
    keepalived_peers: ["{{ __stack_keepalived_public[__stack_keepalived_peer] }}"]
    keepalived_interface: "{{ ansible_facts | pgha.cluster.interface_of(__stack_keepalived_public[inventory_hostname]) }}"
    keepalived_track_files: "{{ __stack_keepalived_track_files }}"
    keepalived_check_command: /usr/bin/pgha-agent check alive
    keepalived_check_failures: "{{ stack_keepalived_timeouts.services.keepalived_check_failures }}"
    keepalived_notify_pipe: "{{ __stack_keepalived_run_directory }}/vrrp"
    keepalived_script_user: pgha-agent
