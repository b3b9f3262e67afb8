---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2: a server that crashed is started by the agent, which knows whether another one has gone on, or by nobody.
- name: Leave every start to the agent
  pgha.cluster.place:
    files:
      - {path: "/etc/systemd/system/{{ __stack_keepalived_unit }}.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/system/{{ __stack_keepalived_unit }}.d/pgha.conf"
        mode: "0644"
        content: |
          # Placed by pgha.cluster. The failover agent starts PostgreSQL, and nobody else does.
          [Unit]
          # Before a tablespace is mounted, a recovery would make its files anew, with holes, below the place of the mount.
          RequiresMountsFor={{ ([postgresql_data_directory] + postgresql_tablespace_directories) | join(' ') }}
          [Service]
          Restart=no
          # After a power cut this file names a process of before, and its number may be another program's since the boot.
          ExecStartPre=-/bin/sh -c '[ ! -s "$$1" ] || { read -r pid <"$$1" && [ "/proc/$$pid/cwd" -ef "$$2" ]; } || rm "$$1"' sh \
            {{ postgresql_data_directory }}/postmaster.pid {{ postgresql_data_directory }}
          # Only a start that the agent has requested gets the start permit.
          ExecStartPre=/usr/local/sbin/pgha-start-permit claim {{ __stack_keepalived_run_directory }}/start-request
          ExecStartPost=-/usr/local/sbin/pgha-start-permit settle
          ExecStopPost=-/usr/local/sbin/pgha-start-permit settle
          # What waits for a stop would give up after a minute, and systemd end all processes, the standby's too. Nobody takes over from a
          # server that stops in order: no longer than that is worth a rewind.
          Environment=PGCTLTIMEOUT=300
  register: __stack_keepalived_drop_in

- name: Let systemd read it
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: __stack_keepalived_drop_in is changed and not ansible_check_mode
