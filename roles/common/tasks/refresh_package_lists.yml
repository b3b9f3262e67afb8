---
# SPDX-License-Identifier: GPL-3.0-or-later
# Also runs in check mode: the lists are only a cache, and check mode cannot report on packages without them.
# Ansible retries, each time in a new process, because the module's own retry can hang forever after a mirror failure.
- name: Refresh the package lists
  ansible.builtin.apt:
    update_cache: true
    update_cache_retries: 1
  check_mode: false
  register: __common_refresh
  until: __common_refresh is success
  retries: 5
  delay: 3
  changed_when: __common_report_change | default(false) and __common_refresh is changed
