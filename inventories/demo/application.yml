---
# SPDX-License-Identifier: GPL-3.0-or-later
# `make demo` adds this to a lab inventory.
all:
  vars:
    pgha_users:
      - name: app
        # In production it comes from a vault.
        password: "{{ lookup('ansible.builtin.password', lab_directory ~ '/app_password', chars=['ascii_letters', 'digits']) }}"
    pgha_databases:
      - {name: app, owner: app}
