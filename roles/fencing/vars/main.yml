---
# SPDX-License-Identifier: GPL-3.0-or-later
# These run ipmitool and would show the password on its command line.
__fencing_ipmitool_agents:
  - fence_ipmilan
  - fence_idrac
  - fence_ilo3
  - fence_ilo4
  - fence_ilo5
  - fence_imm
__fencing_agents: "{{ fencing_devices | map(attribute='agent') | unique }}"
__fencing_known: "{{ __fencing_agent_packages | ansible.builtin.combine(fencing_packages) }}"
__fencing_wanted: >-
  {{ __fencing_known | ansible.builtin.dict2items | selectattr('key', 'in', __fencing_agents) | map(attribute='value')
  | flatten | unique }}
# The device that fences this node from its disk. If there are several, they have the same key and disk.
__fencing_reservation: >-
  {{ fencing_primitives | selectattr('unfences') | selectattr('server', 'eq', fencing_self) | first | default({}) }}
__fencing_watch: /usr/local/sbin/pgha-disk-watch
