---
# SPDX-License-Identifier: GPL-3.0-or-later
# Include this after the cluster's fence devices have been updated. Until then, and if that update is refused, the cluster
# still fences with the old ones.
- name: Delete the credentials of removed fence devices
  ansible.builtin.file:
    path: "{{ __fencing_unlisted }}"
    state: absent
  loop: "{{ __fencing_credentials.unlisted }}"
  loop_control:
    loop_var: __fencing_unlisted
