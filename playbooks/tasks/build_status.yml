---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers `pgha_status`. For the controller, after the nodes were observed.
- name: Build the status report
  pgha.cluster._check:
    call: operations.status.report
    with:
      expected: "{{ pgha_config.expected }}"
      accept_hba_bypass: "{{ pgha_config.accept_hba_bypass }}"
      path: "{{ pgha_config.status_file }}"
      html: "{{ pgha_config.status_html }}"
      query: "{{ pgha_config.status_query }}"
  register: pgha_status
