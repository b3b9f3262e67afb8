---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers `pgha_status`. For the controller, after the nodes were observed.
- name: Build the status report
  pgha.cluster.cluster_status:
    servers: "{{ hostvars | pgha.cluster.observed(pgha_topology.database, pgha_config.stack) }}"
    expected: "{{ pgha_config.expected | combine(__pgha_expected_access) }}"
    before: "{{ dict(pgha_topology.database | zip(pgha_topology.database | map('extract', hostvars) | map(attribute='__pgha_found', default={}))) }}"
    # Relative to the current directory: a module would resolve it from the playbook's directory.
    path: "{{ pgha_config.status_file | expanduser | realpath if pgha_config.status_file else '' }}"
    html: "{{ pgha_config.status_html | expanduser | realpath if pgha_config.status_html else '' }}"
  register: pgha_status
  vars:
    __pgha_expected_access:
      accept_hba_bypass: "{{ pgha_config.accept_hba_bypass }}"
      hba_bypasses: "{{ hostvars | pgha.cluster.hba_bypasses(pgha_topology) }}"
