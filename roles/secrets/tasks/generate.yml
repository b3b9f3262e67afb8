---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Generate the values
  ansible.builtin.import_tasks: values.yml

- name: Create the directory of the secrets file
  ansible.builtin.file:
    path: "{{ secrets_file | dirname }}"
    state: directory
    mode: "0755"
  when: secrets_file | dirname not in ['', '.'] and secrets_file | dirname is not directory

- name: Write the secrets file
  ansible.builtin.copy:
    dest: "{{ secrets_file }}"
    content: |
      ---
      # Secrets of the cluster {{ secrets_cluster_name }}, generated once. Keep this file: no node can be added without it.
      # It may be encrypted in place: ansible-vault encrypt {{ secrets_file | basename }}
      {{ {'pgha_secrets': __secrets_generated} | to_nice_yaml(indent=2, width=1000) }}
    mode: "0600"
    force: false
  no_log: true
