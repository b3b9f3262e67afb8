---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install haproxy
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __vote_relay_packages }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __vote_relay_install:
      changed: "{{ __common_install is changed }}"

# The package brings an instance that serves nobody. One that was here before has its own work, and stays as it is.
- name: Leave the package's own instance off
  ansible.builtin.systemd_service:
    name: haproxy.service
    state: stopped
    enabled: false
  when: __vote_relay_install is changed and not ansible_check_mode
