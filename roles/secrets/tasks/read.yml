---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the secrets file
  ansible.builtin.include_vars:
    file: "{{ secrets_file }}"
    name: __secrets_stored
  when: secrets_file is file or not ansible_check_mode
  no_log: true

# no_log would hide the reason in the next task.
- name: Check that the file has the values from which others are derived
  ansible.builtin.assert:
    that: __secrets_stored.pgha_secrets.corosync_key is defined and __secrets_stored.pgha_secrets.rewind_password is defined
    fail_msg: "{{ secrets_file }} lacks corosync_key or rewind_password in pgha_secrets. See docs/guides/secrets.md. Nothing was changed."
    quiet: true
  when: secrets_file is file

# In check mode before the first deploy there is no file, so the generated values are used. Older files have no agent_key and are never
# changed, because they may be encrypted; the key is then derived from the Corosync key. So is the DRBD secret, which the kernel limits
# to fewer than 64 characters.
- name: Set secrets_values
  ansible.builtin.set_fact:
    secrets_values: "{{ __secrets_derived | combine(__secrets_known) }}"
  vars:
    __secrets_derived:
      agent_key: "{{ ('agent ' ~ __secrets_known.corosync_key) | hash('sha256') }}"
      drbd_secret: "{{ (('drbd ' ~ __secrets_known.corosync_key) | hash('sha256'))[:48] }}"
      # From a password that grants more, and that is rotated.
      proxy_password: "{{ ('proxy ' ~ __secrets_known.rewind_password) | hash('sha256') }}"
      probe_password: "{{ ('probe ' ~ __secrets_known.rewind_password) | hash('sha256') }}"
      # Never rotated: the backups could not be read any more.
      backup_key: "{{ ('backup ' ~ __secrets_known.corosync_key) | hash('sha256') }}"
      second_backup_key: "{{ ('second backup ' ~ __secrets_known.corosync_key) | hash('sha256') }}"
      pgpool_key: "{{ ('pgpool ' ~ __secrets_known.corosync_key) | hash('sha256') }}"
    __secrets_known: "{{ (__secrets_stored | default({})).pgha_secrets | default(__secrets_generated) }}"
  no_log: true

# The filter's error names the key and never the value. On the nodes no_log would hide it, halfway through a deploy.
- name: Check that the passwords are valid in .pgpass
  ansible.builtin.assert:
    that: >-
      secrets_values | dict2items | selectattr('key', 'in', ['replication_password', 'rewind_password']) | items2dict
      | pgha.cluster.pgpass(secrets_file) is string
    quiet: true
