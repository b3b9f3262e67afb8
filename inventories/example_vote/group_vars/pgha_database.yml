---
# SPDX-License-Identifier: GPL-3.0-or-later
# Fill in the passwords of the fence devices, and then encrypt this file: ansible-vault encrypt group_vars/pgha_database.yml
vault_fence_db1_password: ""
vault_fence_db2_password: ""
