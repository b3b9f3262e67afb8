---
# SPDX-License-Identifier: GPL-3.0-or-later
# Requires the sudo package, the agent's user and its code.
- name: Load the privileges of pgha-agent
  ansible.builtin.include_vars: privileges.yml

- name: Write the fence devices and sudo rules of the privileged helper
  pgha.cluster.place:
    files:
      - {path: /etc/pgha, state: directory, mode: "0755"}
      # The peer's fence devices. It holds no password, only the name of a file that does (see the fencing role).
      - path: /etc/pgha/fence.json
        mode: "0600"
        content: "{{ failover_agent_fence_devices | to_nice_json }}\n"
      # A syntax error here would disable sudo for every user.
      - path: /etc/sudoers.d/pgha-agent
        mode: "0440"
        content: "{{ lookup('ansible.builtin.template', 'sudoers.j2') }}"
        validate: "{{ '/usr/sbin/visudo -cf %s' if not ansible_check_mode or 'sudo' in (host_installed | default('')).split() else '' }}"
