---
# SPDX-License-Identifier: GPL-3.0-or-later
# One call is faster than every role querying the package manager and systemd. The roles skip what is already there.
- name: Collect the installed packages and running services
  pgha.cluster._node:
    call: common.deploy.host_state.read
    with:
      list_packages: "{{ __host_list_packages }}"
      package_lists: "{{ __host_package_lists }}"
      package_journal: "{{ __host_package_journal }}"
      start_policy: "{{ __host_start_policy }}"
      filter_probe: "{{ __host_filter_probe }}"
      moving: "{{ host_moving_addresses }}"
  register:
    __host_info: _task.result
    host_installed: _task.result.installed | default('')
    host_running: _task.result.running | default('')
    host_process_group: _task.result.process_group | default('')
