---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Warn about an untested platform
  pgha.cluster.warn:
    msg: >-
      {{ inventory_hostname }} runs {{ ansible_facts['distribution'] }} {{ ansible_facts['distribution_version'] }}, which no test of
      pgha.cluster covers (tested: {{ __common_tested_platforms | join(', ') }}). Test failover and fencing before you use this cluster
      in production: self_test.yml does that on empty hosts.
  when: ansible_facts['distribution'] ~ ' ' ~ ansible_facts['distribution_major_version'] not in __common_tested_platforms
