---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the unit of pgha-agent and the needrestart exclusions
  pgha.cluster.place:
    files:
      - path: "{{ __failover_agent_unit }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-agent.service.j2') }}"
      - {path: "{{ __failover_agent_config_file | dirname }}", state: directory, mode: "0755"}
      - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
      - path: /etc/needrestart/conf.d/pgha.conf
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"

- name: Set up the client certificate for etcd
  ansible.builtin.include_tasks: certificate.yml
  when: failover_agent_etcd_members | length > 0 and not (ansible_check_mode and __failover_agent_groups | default({}) is changed)

# Readable only by the agent: the secret in it is enough to make a standby promote.
- name: Configure pgha-agent
  block:
    - name: Write agent.json
      pgha.cluster.place:
        files:
          - path: "{{ __failover_agent_config_file }}"
            group: "{{ __failover_agent_user }}"
            mode: "0640"
            content: "{{ __failover_agent_config | to_nice_json }}\n"
            # An invalid file would stop both agents, and no node would have the write VIP.
            validate: "{{ __failover_agent_check }}"
      no_log: true
  rescue:
    # The agent's error names the invalid values, and never the secret.
    - name: Report why agent.json was refused
      ansible.builtin.fail:
        msg: >-
          {{ ansible_failed_result.stderr | default('', true) or ansible_failed_result.msg | default('agent.json could not be written.') }}
