---
# SPDX-License-Identifier: GPL-3.0-or-later
# First: each later task is faster by it.
- name: Keep Ansible's modules compiled, and updates that stop the cluster's services for an hour that somebody chooses
  pgha.cluster.place:
    files:
      - {path: /usr/local/lib/pgha, state: directory, mode: "0755"}
      - {path: /usr/local/lib/pgha/python, state: directory, mode: "0755"}
      - path: /usr/local/lib/pgha/python/usercustomize.py
        mode: "0644"
        content: "{{ lookup('ansible.builtin.file', 'usercustomize.py', rstrip=false) }}"
      - path: "{{ __host_held_back_file }}"
        mode: "0644"
        content: "{{ __host_held_back }}"

# Looking once is quicker than letting every role ask the package manager and systemd: they skip what is there.
- name: See what is there
  pgha.cluster.host_info:
    list_packages: "{{ __host_list_packages }}"
    package_lists: "{{ __host_package_lists }}"
    package_journal: "{{ __host_package_journal }}"
    start_policy: "{{ __host_start_policy }}"
    filter_probe: "{{ __host_filter_probe }}"
    moving: "{{ host_moving_addresses }}"
    reads: "{{ {__host_rules_unit | basename: __host_rules_read} }}"
  register: __host_there

- name: Hand it on
  ansible.builtin.set_fact:
    host_installed: "{{ __host_there.installed }}"
    host_running: "{{ __host_there.running }}"
    host_process_group: "{{ __host_there.process_group }}"

- name: Complete what an interrupted installation has left
  ansible.builtin.include_tasks:
    file: complete.yml
    apply:
      tags: [host_install]
  when: __host_there.interrupted

- name: Fetch package lists where there are none
  ansible.builtin.import_tasks: ../../common/tasks/refresh_package_lists.yml
  vars:
    __common_report_change: true
  when: not __host_there.lists

# With those of other roles in one go: what the package manager does before and after takes it two seconds each time. Each
# role still sees to its own. Nothing starts by being installed.
- name: Install the tools
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __host_wanted }}"

- name: Hand on that they are there
  ansible.builtin.set_fact:
    host_installed: "{{ host_installed.split() | union(__host_wanted) | join(' ') }}"
  when: not ansible_check_mode
