---
# SPDX-License-Identifier: GPL-3.0-or-later
# Nothing starts by being installed: openipmi's service would look for the machine's own management controller.
- name: Install what carries the lab
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __lab_packages + [__lab_preflight.runtime] }}"
    __common_cache_seconds: 86400
