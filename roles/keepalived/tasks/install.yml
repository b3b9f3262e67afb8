---
# SPDX-License-Identifier: GPL-3.0-or-later
# Not started before its configuration is there: its unit starts at the next boot with whatever file it finds.
- name: Install keepalived
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __keepalived_packages }}"
