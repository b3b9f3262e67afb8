---
# SPDX-License-Identifier: GPL-3.0-or-later
# AppArmor denies unprivileged user namespaces to a program without a profile that allows them.
__pgbackrest_restricted_namespaces: true
