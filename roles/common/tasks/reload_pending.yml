---
# SPDX-License-Identifier: GPL-3.0-or-later
# An interrupted run may have written a file without reloading. This run then changes nothing and notifies no handler.
- name: Reload settings that an interrupted run left pending
  pgha.cluster._node:
    call: postgres.provision.reload
    with:
      instance: {data_directory: "{{ postgresql_data_directory }}", bin_directory: "{{ postgresql_bin_directory }}"}
  become: true
  when: __common_discovered.postgres.reload_pending | default(false)
