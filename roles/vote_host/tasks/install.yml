---
# SPDX-License-Identifier: GPL-3.0-or-later
# The package makes the certificate authority when there is none, and leaves one that exists alone.
- name: Install corosync-qnetd
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __vote_host_packages }}"
