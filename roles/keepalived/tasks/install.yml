---
# SPDX-License-Identifier: GPL-3.0-or-later
# The package must not start it: it has no configuration yet, and its unit runs with whatever file it finds.
- name: Install keepalived
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __keepalived_packages }}"
