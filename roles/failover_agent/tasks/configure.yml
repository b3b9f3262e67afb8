---
# SPDX-License-Identifier: GPL-3.0-or-later
# A stack sets `__failover_agent_with_helper`, after the entry point postgresql, in place of running privileged_helper.
- name: Install and configure pgha-agent
  pgha.cluster.place:
    # Its only privileges are the exact commands in sudoers. The further group is for users who may query the agent, such as
    # monitoring. Members of its own group can read its secret.
    account: {name: "{{ __failover_agent_user }}", groups: ["{{ __failover_agent_readers }}"], login_shell: /bin/sh}
    programs: {}
    files: >-
      {{ __failover_agent_files + (__failover_agent_etcd_files if failover_agent_etcd_members else []) + __failover_agent_config_files
      + (__failover_agent_helper_files if __failover_agent_with_helper | default(false) else []) }}
