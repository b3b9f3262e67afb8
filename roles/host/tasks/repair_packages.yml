---
# SPDX-License-Identifier: GPL-3.0-or-later
# After a power failure or reset during an installation, the package manager refuses all work until that installation is completed.
# The policy-rc.d of the interrupted run is still in place, so no service starts here either.
- name: Configure unpacked packages
  ansible.builtin.command:
    argv: "{{ __host_complete_packages }}"
  environment:
    DEBIAN_FRONTEND: noninteractive
  register: __host_completed
  # 2: another installation is running, such as unattended upgrades or first-boot setup.
  until: __host_completed.rc != 2
  retries: 60
  delay: 5
  changed_when: true
  # 1: some dependencies are not unpacked yet; the next task installs them.
  failed_when: __host_completed.rc not in [0, 1]

# The apt module does this only when it also has a missing package to install.
- name: Install partially installed packages and missing dependencies
  ansible.builtin.command:
    argv: "{{ __host_fix_packages }}"
  environment:
    DEBIAN_FRONTEND: noninteractive
  changed_when: true

- name: Allow packages to start services again
  ansible.builtin.file:
    path: "{{ __host_start_policy }}"
    state: absent
  when: __host_info.barred
