---
# SPDX-License-Identifier: GPL-3.0-or-later
# With `__common_site_rebuild`, a copy that the node already has is rewound or replaced if it cannot stream.
- name: Copy the source's data
  pgha.cluster._node:
    call: site.calls.follow
    with:
      rebuild: "{{ __common_site_rebuild | default(false) }}"
      force: "{{ pgha_config.rebuild != 'cheapest' }}"
      accept: "{{ pgha_config.accept }}"
  register: __common_site_copy

- name: Show how the copy was made
  ansible.builtin.debug:
    msg: "{{ __common_site_copy.lines }}"
  when: __common_site_copy.lines | length > 0

- name: Guard the copy against a start by hand
  ansible.builtin.import_tasks: guard.yml
