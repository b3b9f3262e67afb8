---
# SPDX-License-Identifier: GPL-3.0-or-later
# In check mode the module reserves nothing, so a host that cannot run the lab is left unchanged.
- name: Check that this host can run the lab
  pgha.lab.lab_claim:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    release: "{{ lab_release }}"
    networks: "{{ lab_networks }}"
    servers: "{{ lab_servers }}"
    drop: "{{ lab_drop }}"
    space: "{{ lab_space }}"
  check_mode: true
  changed_when: false
  register: __lab_preflight
