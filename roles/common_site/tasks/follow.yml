---
# SPDX-License-Identifier: GPL-3.0-or-later
# With `__common_site_rebuild`, a copy that the node already has is rewound or replaced if it cannot stream.
- name: Copy the source's data
  pgha.cluster._site:
    state: "{{ 'rebuilt' if __common_site_rebuild | default(false) else 'following' }}"
    force: "{{ pgha_config.rebuild != 'cheapest' }}"
    accept: "{{ pgha_config.accept }}"
    token: "{{ now(utc=true).isoformat() }}"
  register: __common_site_copy
  # A failure has no such key.
  until: __common_site_copy.finished | default(true)
  retries: 1000000
  delay: 0

- name: Show how the copy was made
  ansible.builtin.debug:
    msg: "{{ __common_site_copy.lines }}"
  when: __common_site_copy.lines | length > 0

- name: Guard the copy against a start by hand
  ansible.builtin.import_tasks: guard.yml
