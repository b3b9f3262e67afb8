---
# SPDX-License-Identifier: GPL-3.0-or-later
# The package creates the certificate authority if there is none, and keeps an existing one.
- name: Install corosync-qnetd
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __vote_host_packages }}"
