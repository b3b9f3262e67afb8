---
# SPDX-License-Identifier: GPL-3.0-or-later
# ZooKeeper holds the system identifier, the WAL position and the synchronous standby of data that is gone. Patroni would reject other data.
# patronictl refuses while a member holds the leader lease. That of a lost node expires ttl seconds after ZooKeeper has regained its quorum.
- name: Remove the cluster's state from ZooKeeper once no member leads it
  ansible.builtin.command:
    argv: "{{ __stack_patroni_ctl + ['remove', pgha_config.cluster_name] }}"
    stdin: "{{ pgha_config.cluster_name }}\nYes I am aware"
  register: __stack_patroni_removed
  until: __stack_patroni_removed is succeeded
  retries: "{{ __stack_patroni_settings.ttl // 5 + 1 }}"
  delay: 5
  changed_when: true
  throttle: 1
