---
# SPDX-License-Identifier: GPL-3.0-or-later
# What restore.yml has decided.
__pgha_restore: "{{ hostvars['localhost']['pgha_restore_order'] }}"
pgha_restored: "{{ inventory_hostname == __pgha_restore.node }}"
__pgha_restore_phase: "{{ hostvars[__pgha_restore.node]['__pgha_restore_plan']['phase'] }}"
