---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the library directory and exclude the cluster from unattended upgrades and restarts
  pgha.cluster.place:
    files:
      - {path: /usr/local/lib/pgha, state: directory, mode: "0755"}
      - path: "{{ __host_held_back_file }}"
        mode: "0644"
        content: "{{ __host_held_back }}"
      - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
      - path: /etc/needrestart/conf.d/pgha-host.conf
        mode: "0644"
        content: |
          # Placed by pgha.cluster. needrestart would restart the proxies or ZooKeeper on all hosts within the same hour.
          $nrconf{override_rc}{qr(^(pgha-|keepalived|corosync-qnetd))} = 0;

# Earlier releases installed a Python start-up hook here, which cached compiled modules in /run/pgha-bytecode.
- name: Remove the obsolete Python start-up hook
  ansible.builtin.file:
    path: /usr/local/lib/pgha/python
    state: absent
  register: __host_hook

- name: Remove the hook's cache  # noqa: no-handler
  ansible.builtin.file:
    path: /run/pgha-bytecode
    state: absent
  when: __host_hook is changed

- name: Collect the facts for the other roles
  ansible.builtin.import_tasks: collect.yml

- name: Repair an interrupted package installation
  ansible.builtin.include_tasks:
    file: repair_packages.yml
    apply:
      tags: [host_install]
  when: __host_info.interrupted

- name: Fetch the package lists if there are none
  ansible.builtin.import_tasks: ../../common/tasks/refresh_package_lists.yml
  vars:
    __common_report_change: true
  when: not __host_info.lists

# Includes the packages of other roles, because each run of the package manager has two seconds of overhead. Each role still ensures
# its own packages. Installing them starts no service.
- name: Install the packages
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __host_wanted }}"

- name: Add them to host_installed
  ansible.builtin.set_fact:
    host_installed: "{{ host_installed.split() | union(__host_wanted) | join(' ') }}"
  when: not ansible_check_mode
