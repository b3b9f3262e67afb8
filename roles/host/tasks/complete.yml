---
# SPDX-License-Identifier: GPL-3.0-or-later
# The server lost its power, or was reset, while packages were installed: the package manager refuses all further work until
# somebody has completed that. Under the policy of that run, so that nothing starts here either.
- name: Configure the packages that are unpacked
  ansible.builtin.command:
    argv: "{{ __host_complete_packages }}"
  environment:
    DEBIAN_FRONTEND: noninteractive
  register: __host_completed
  # 2: another installation is under way, such as that of updates at night or at the first boot.
  until: __host_completed.rc != 2
  retries: 60
  delay: 5
  changed_when: true
  # 1: some wait for others that are still to be unpacked, which is for the next task.
  failed_when: __host_completed.rc not in [0, 1]

# Whichever role's installation it was. Ansible's module does this only together with a package that is still missing.
- name: Install what is there in part, and what others wait for
  ansible.builtin.command:
    argv: "{{ __host_fix_packages }}"
  environment:
    DEBIAN_FRONTEND: noninteractive
  changed_when: true

- name: Let packages start services again
  ansible.builtin.file:
    path: "{{ __host_start_policy }}"
    state: absent
  when: __host_there.barred
