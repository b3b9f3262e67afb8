---
# SPDX-License-Identifier: GPL-3.0-or-later
# The ping resource agent passes its dampening to pacemaker-attrd only when it starts.
- name: Apply the dampening of the connectivity attribute
  ansible.builtin.command:
    argv: [attrd_updater, --name, connectivity, --update-delay, --delay, "{{ __common_pacemaker_dampen_seconds }}s"]
  changed_when: __common_pacemaker_cib is changed
  run_once: true
  when: pgha_config.ping_targets | length > 0 and not pgha_data_plan.first and not ansible_check_mode
