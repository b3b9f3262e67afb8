---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

# Without sources the relay would be a way to PostgreSQL past its rules of who may connect, which then see the vote host.
- name: Refuse what cannot run
  ansible.builtin.assert:
    that:
      - __vote_relay_packages is defined
      - vote_relay_listen | length > 0
      - vote_relay_sources | length > 0
      - vote_relay_target | length > 0
      - vote_relay_port | int >= 1024
    fail_msg: >-
      Give vote_relay_listen, vote_relay_target and vote_relay_sources, and a vote_relay_port from 1024 on, on Debian 12 or 13.
    quiet: true
