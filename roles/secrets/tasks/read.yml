---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the stored values
  ansible.builtin.include_vars:
    file: "{{ secrets_file }}"
    name: __secrets_stored
  when: secrets_file is file or not ansible_check_mode
  no_log: true

# A check run before the first deploy has stored nothing; what it would have stored serves to show the rest. A file that was
# made before there was a failover agent holds no key for it, and is not changed, for it may be encrypted: the key is then
# worked out of another secret, the same one each time. So is that of DRBD, whose kernel refuses 64 characters (seen).
- name: Hand the values on
  ansible.builtin.set_fact:
    secrets_values: "{{ __secrets_derived | combine(__secrets_known) }}"
  vars:
    __secrets_derived:
      agent_key: "{{ ('agent ' ~ __secrets_known.corosync_key) | hash('sha256') }}"
      drbd_secret: "{{ (('drbd ' ~ __secrets_known.corosync_key) | hash('sha256'))[:48] }}"
    __secrets_known: "{{ (__secrets_stored | default({})).pgha_secrets | default(__secrets_generated) }}"
  no_log: true

# The filter's error names the key and never the value. On the nodes no_log would hide it, halfway through a deploy.
- name: Refuse a password that .pgpass cannot hold
  ansible.builtin.assert:
    that: >-
      secrets_values | dict2items | selectattr('key', 'in', ['replication_password', 'rewind_password']) | items2dict
      | pgha.cluster.pgpass(secrets_file) is string
    quiet: true
