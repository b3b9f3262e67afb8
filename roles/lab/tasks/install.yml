---
# SPDX-License-Identifier: GPL-3.0-or-later
# No service is started: openipmi's would probe for the host's own BMC.
- name: Install podman and the lab's tools
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    # Also rendered for the task name when the lab is removed, which selects no runtime.
    __common_packages: "{{ __lab_packages + ([__lab_preflight.runtime] if __lab_preflight.runtime is defined else []) }}"
    __common_cache_seconds: 86400
