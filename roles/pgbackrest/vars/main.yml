---
# SPDX-License-Identifier: GPL-3.0-or-later
# A repository host may serve several clusters, so every name contains the cluster's.
__pgbackrest_files: "/etc/pgha/backup/{{ pgbackrest_cluster }}"
__pgbackrest_config: "/etc/pgbackrest/conf.d/pgha-{{ pgbackrest_cluster }}.conf"
__pgbackrest_state: "/var/lib/pgha-backup/{{ pgbackrest_cluster }}"
__pgbackrest_unit: "pgha-backup-{{ pgbackrest_cluster }}"
__pgbackrest_commands:
  full: backup --type=full --scheduled
  incremental: backup --type=incremental --scheduled
  verify: verify --scheduled
  check: check
__pgbackrest_schedules: "{{ pgbackrest_layout.schedules | combine({'check': 'minutely'} if pgbackrest_postgresql else {}) }}"
__pgbackrest_settings: "{{ pgbackrest_layout.settings | combine(pgbackrest_postgresql, {'stanza': pgbackrest_cluster}) }}"
# False in check mode before the packages are installed.
__pgbackrest_installed: "{{ not ansible_check_mode or __pgbackrest_packages is subset((host_installed | default('')).split()) }}"

__pgbackrest_timers: >-
  {%- set files, services = [], [] -%}
  {%- for job in __pgbackrest_commands -%}
    {%- set unit = '/etc/systemd/system/' ~ __pgbackrest_unit ~ '-' ~ job -%}
    {%- set _ = services.append({'name': unit | basename ~ '.timer', 'files': [unit ~ '.timer'], 'stop': job not in __pgbackrest_schedules}) -%}
    {%- for kind in ['.service', '.timer'] if job in __pgbackrest_schedules -%}
      {%- set content = lookup('ansible.builtin.template', 'job' ~ kind ~ '.j2', template_vars={'__pgbackrest_job': job}) -%}
      {%- set _ = files.append({'path': unit ~ kind, 'mode': '0644', 'content': content}) -%}
    {%- else -%}
      {%- set _ = files.append({'path': unit ~ '.timer', 'state': 'absent'}) -%}
    {%- endfor -%}
  {%- endfor -%}
  {{ {'files': files, 'services': services} }}
