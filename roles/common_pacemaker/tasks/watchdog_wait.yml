---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets `common_pacemaker_watchdog_wait.seconds`, the value of stonith-watchdog-timeout, before the CIB is written. Runs on all database nodes.
- name: Read the state of sbd
  pgha.cluster._node:
    call: fencing.watchdog.report
  register: __common_pacemaker_sbd

- name: Decide whether Pacemaker can rely on the watchdogs
  pgha.cluster._check:
    call: fencing.watchdog.decide_wait
    with:
      nodes: "{{ ansible_play_hosts | map('extract', hostvars, ['__common_pacemaker_sbd', 'watchdog']) }}"
      properties: "{{ ansible_play_hosts | map('extract', hostvars, [__common_pacemaker_discovered, 'crm', 'properties']) }}"
  register: common_pacemaker_watchdog_wait

- name: Check that every node can be fenced until then
  ansible.builtin.assert:
    that: common_pacemaker_watchdog_wait.seconds > 0 or inventory_hostname in pgha_topology.fence_devices | map(attribute='server')
    fail_msg: "{{ inventory_hostname }} has no fence device, and {{ __common_pacemaker_watchdog_pending }} The CIB was not changed."
    quiet: true
  when: not ansible_check_mode

- name: Warn that the watchdogs are not in use yet
  pgha.cluster.warn:
    msg: "The fence devices are in use, but {{ __common_pacemaker_watchdog_pending }}"
  when: common_pacemaker_watchdog_wait.seconds == 0
  run_once: true
