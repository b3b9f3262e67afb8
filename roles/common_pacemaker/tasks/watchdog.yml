---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before Corosync starts: Pacemaker exits on a node without sbd if the cluster relies on watchdogs.
- name: Set up sbd
  ansible.builtin.include_role:
    name: pgha.cluster.sbd
  vars:
    sbd_device: "{{ pgha_config.watchdog.device }}"
    sbd_module: "{{ pgha_config.watchdog.module }}"
    sbd_timeout_seconds: "{{ __common_pacemaker_watchdog_timeout }}"
    sbd_boot_delay_seconds: "{{ (2 * (__common_pacemaker_watchdog_timeout + pgha_timeouts.tolerance)) | round(0, 'ceil') | int }}"
