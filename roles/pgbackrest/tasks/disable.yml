---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point. The repository stays, and its key stays in the secrets file.
- name: Remove the timers, the TLS server, the configuration and the keys
  pgha.cluster.place:
    services:
      - {name: "{{ __pgbackrest_unit }}-full.timer", stop: true}
      - {name: "{{ __pgbackrest_unit }}-incremental.timer", stop: true}
      - {name: "{{ __pgbackrest_unit }}-verify.timer", stop: true}
      - {name: "{{ __pgbackrest_unit }}-check.timer", stop: true}
      - {name: "{{ __pgbackrest_unit }}-server.service", stop: true}
    files:
      - {path: "/etc/systemd/system/{{ __pgbackrest_unit }}-full.timer", state: absent}
      - {path: "/etc/systemd/system/{{ __pgbackrest_unit }}-incremental.timer", state: absent}
      - {path: "/etc/systemd/system/{{ __pgbackrest_unit }}-verify.timer", state: absent}
      - {path: "/etc/systemd/system/{{ __pgbackrest_unit }}-check.timer", state: absent}
      - {path: "/etc/systemd/system/{{ __pgbackrest_unit }}-server.service", state: absent}
      - {path: "{{ __pgbackrest_files }}.json", state: absent}
      - {path: "{{ __pgbackrest_files }}.key", state: absent}
      - {path: "{{ __pgbackrest_config }}", state: absent, secret: true}
