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

# A freshly installed package has a default instance that serves nothing. An existing one may be in use, and is not touched.
- name: Disable the default HAProxy instance
  pgha.cluster.place:
    services: [{name: haproxy.service, stop: true}]
  when: __vote_relay_install is changed and not ansible_check_mode
