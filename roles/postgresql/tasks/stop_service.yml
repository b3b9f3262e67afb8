---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops a PostgreSQL that systemd started, just before the cluster manager starts it. Pending settings such as listen_addresses then
# take effect, and systemd does not treat a later stop by the cluster manager as a failure.
- name: Stop the distribution's PostgreSQL service
  ansible.builtin.systemd_service:
    name: "{{ __postgresql_unit }}"
    state: stopped
