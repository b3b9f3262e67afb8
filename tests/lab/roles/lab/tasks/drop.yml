---
# SPDX-License-Identifier: GPL-3.0-or-later
# The claim still lists these servers and is updated afterwards. Their journals are kept until the lab is removed.
- name: Remove the dropped servers and their BMCs
  pgha.lab.lab_machines:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    state: absent
    only: "{{ lab_drop }}"
