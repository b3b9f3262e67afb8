---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Warn about untested versions
  pgha.cluster._node:
    call: stacks.tool_versions.check
    with:
      packages: "{{ pgha_config.tool_packages }}"
      postgresql: "{{ pgha_config.major_version }}"
      pgdg: "{{ pgha_config.package_source.packages_from | default('') == 'pgdg' }}"
