---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_pacemaker_watch: /usr/local/sbin/pgha-watch

__common_pacemaker_programs:
  /usr/local/sbin/pgha-watch: daemons.postmaster_watch
__common_pacemaker_watch_files:
  - path: /etc/systemd/system/pgha-watch.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-watch.service.j2') }}"

__common_pacemaker_discovered: "stack_{{ pgha_config.stack }}_discovered"
# While Corosync waits for the witness's vote it does not answer sbd, which must not reset the node for that.
__common_pacemaker_watchdog_timeout: >-
  {{ [pgha_config.watchdog.get('timeout_seconds', 0),
  (corosync_qdevice_sync_timeout_ms | default(pgha_timeouts.corosync.qdevice_sync_timeout_ms) | int / 1000) | round(0, 'ceil') | int + 5] | max }}
__common_pacemaker_watchdog_pending: >-
  watchdog fencing takes effect only when Corosync has restarted on every node. Run rolling_restart.yml -e pgha_restart=corosync, and
  then deploy again.

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
