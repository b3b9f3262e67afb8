---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes this node a standby, by the cheapest safe method unless `pgha_rebuild` names another. It completes even if the controller is lost.
- name: Rewind or clone the node, and wait until it can take over
  pgha.cluster._node:
    call: control.tasks.rebuild
    with:
      request:
        how: "{{ pgha_config.rebuild }}"
        max_rate: "{{ pgha_config.clone_max_rate }}"
        after_restore: "{{ pgha_replace_data | default(false) }}"
        data_loss: "{{ 'data_loss' in pgha_config.accept }}"
      limits: "{{ pgha_limits }}"
  register: __common_node_rebuilt

- name: Show how the standby was built
  ansible.builtin.debug:
    msg: "{{ __common_node_rebuilt.lines }}"
  when: __common_node_rebuilt.lines | length > 0
