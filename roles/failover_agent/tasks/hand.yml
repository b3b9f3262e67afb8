---
# SPDX-License-Identifier: GPL-3.0-or-later
# After the package sudo, the agent's user and its code are there.
- name: Load the agent's rights
  ansible.builtin.include_vars: rights.yml

- name: Write the fence devices and sudo rules of the privileged helper
  pgha.cluster.place:
    files:
      - {path: /etc/pgha, state: directory, mode: "0755"}
      # The fence devices of the other server. No password stands in it: a parameter names the file that does (role fencing).
      - path: /etc/pgha/fence.json
        mode: "0600"
        content: "{{ failover_agent_fence_devices | to_nice_json }}\n"
      # A mistake in it would take sudo away from everybody.
      - path: /etc/sudoers.d/pgha-agent
        mode: "0440"
        content: "{{ lookup('ansible.builtin.template', 'sudoers.j2') }}"
        validate: "{{ '/usr/sbin/visudo -cf %s' if not ansible_check_mode or 'sudo' in (host_installed | default('')).split() else '' }}"
