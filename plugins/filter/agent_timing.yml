---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: agent_timing
  short_description: Convert the timing keys of pgha-agent to their stored names
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Each timing key has a standard name and an older alias. The configuration file stores the alias, which every version
      of C(pgha-agent) can read.
    - Fails if a key is given under both names with different values. Unknown keys are returned unchanged.
  options:
    _input:
      description: Seconds by timing key, as in C(failover_agent_timing).
      type: dict
      required: true

EXAMPLES: |
  - name: Show how standby_timeout is stored
    ansible.builtin.debug:
      msg: "{{ {'standby_timeout': 8} | pgha.cluster.agent_timing }}"

RETURN:
  _value:
    description: The same values under the stored keys.
    type: dict
