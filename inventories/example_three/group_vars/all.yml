---
# SPDX-License-Identifier: GPL-3.0-or-later
# The password that the database user shop will get. Fill it in, and then encrypt this file: ansible-vault encrypt group_vars/all.yml
vault_shop_password: ""
