---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

# Without a source list the relay would bypass pg_hba.conf, which sees only the address of the witness.
- name: Refuse an incomplete relay configuration
  ansible.builtin.assert:
    that:
      - __vote_relay_packages is defined
      - vote_relay_listen | length > 0
      - vote_relay_sources | length > 0
      - vote_relay_target | length > 0 or vote_relay_nodes | length == 2
      - vote_relay_port | int >= 1024
    fail_msg: >-
      Set vote_relay_listen, vote_relay_target, vote_relay_sources, and a vote_relay_port of at least 1024.
      The role supports Debian 12 and 13.
    quiet: true
