---
# SPDX-License-Identifier: GPL-3.0-or-later
# Fill in both passwords, and then encrypt this file: ansible-vault encrypt group_vars/all.yml

# That of the BMCs' user.
vault_bmc_password: ""
# The one that the database user shop will get.
vault_shop_password: ""
