---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2: after a crash only pgha-agent may start PostgreSQL, because only it knows whether the peer has been promoted.
- name: Install the systemd drop-in for PostgreSQL
  pgha.cluster.place:
    files:
      - {path: "/etc/systemd/system/{{ __common_agent_unit }}.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/system/{{ __common_agent_unit }}.d/pgha.conf"
        mode: "0644"
        content: |
          # Managed by pgha.cluster. Only pgha-agent starts PostgreSQL.
          [Unit]
          RequiresMountsFor={{ __postgresql_mounts | join(' ') }}
          [Service]
          Restart=no
          # By default systemd stops the whole unit when the OOM killer takes one backend.
          OOMPolicy=continue
          # After a power loss postmaster.pid is stale, and another process may have its PID.
          ExecStartPre=-+/bin/sh -c '[ ! -s "$$1" ] || { read -r pid <"$$1" && [ "/proc/$$pid/cwd" -ef "$$2" ]; } || rm "$$1"' sh \
            {{ postgresql_data_directory }}/postmaster.pid {{ postgresql_data_directory }}
          # Only a start that the agent has requested gets the start permit.
          ExecStartPre=+/usr/local/sbin/pgha-start-permit claim {{ __common_agent_run_directory }}/start-request
          # A standby may need higher limits than are configured.
          EnvironmentFile=-/run/pgha-start-options
          {% if __postgresql_is_packaged %}
          ExecStart=
          ExecStart=-/usr/bin/pg_ctlcluster --skip-systemctl-redirect $PGHA_OPTIONS %i start
          {% endif %}
          ExecStartPost=-+/usr/local/sbin/pgha-start-permit settle
          ExecStopPost=-+/usr/local/sbin/pgha-start-permit settle
          # By default the stop times out after a minute and systemd kills all processes, including the WAL sender. No failover happens
          # during a clean shutdown, so a longer wait than this costs more than a rewind.
          Environment=PGCTLTIMEOUT=300
          {% for line in __postgresql_limits.systemd %}
          {{ line }}
          {% endfor %}
    services:
      - {name: "{{ __common_agent_unit }}", start: false}
