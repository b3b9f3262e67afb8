# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes that people make to a running cluster (S12).

The hardening steps follow the CIS benchmarks for PostgreSQL and Linux. A project's name and number is a bug report
with that symptom. The other rows are common slips of an administrator.
"""

from typing import NamedTuple

PRELUDE = """set -e; cd /
DATA=${DATA:-$(echo /var/lib/postgresql/*/main)} CONF=${CONF:-$(echo /etc/postgresql/*/main)}
PGPASS=${PGPASS:-/var/lib/postgresql/.pgpass}
sql() { runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -c "$1" postgres; }
alter() { sql "ALTER SYSTEM SET $1"; sql "SELECT pg_reload_conf()"; }
"""


class Change(NamedTuple):
    """One change.

    :ivar script: runs as root after :data:`PRELUDE`.
    :ivar named: a part of the finding; empty if the cluster must keep working without an operator.
    :ivar on: ``primary``, ``standby`` or ``both``.
    :ivar batch: the changes with the same number are made together in the journeys; 0 for local processes only.
    :ivar needs: ``host`` for more than local processes, ``agent`` for pgha-agent.
    """

    script: str
    named: str = ""
    on: str = "standby"
    batch: int = 0
    needs: str = ""


def _sql(statement: str, named: str = "", batch: int = 0, needs: str = "") -> Change:
    return Change(f'sql "{statement}"', named, "primary", batch, needs)


def _alter(setting: str, named: str, batch: int = 0, needs: str = "") -> Change:
    return Change(f'alter "{setting}"', named, batch=batch, needs=needs)


def _append(line: str, named: str) -> Change:
    return Change(f'echo "{line}" >> $CONF/postgresql.conf', named)


HARMLESS = {
    "CONNECT revoked from PUBLIC (Patroni 2256)": _sql("REVOKE ALL ON DATABASE postgres FROM PUBLIC"),
    "the public schema closed": _sql("REVOKE ALL ON SCHEMA public FROM PUBLIC"),
    "catalog views hidden": _sql(
        "REVOKE SELECT ON pg_stat_activity, pg_stat_replication, pg_stat_wal_receiver, pg_replication_slots, pg_locks, "
        "pg_settings, pg_roles, pg_user, pg_database, pg_tablespace FROM PUBLIC"
    ),
    "idle sessions ended": _sql("ALTER DATABASE postgres SET idle_session_timeout = '20s'"),
    "a statement timeout for a role of ours": _sql("ALTER ROLE pgha_rewind SET statement_timeout = 1"),
    "connections logged": Change('alter "log_connections = on"; alter "log_disconnections = on"', on="both"),
    "the logging collector": Change('alter "logging_collector = on"', on="both"),
    "only TLS 1.3": Change("alter \"ssl_min_protocol_version = 'TLSv1.3'\"", on="both"),
    "pg_hba.conf made private": Change("chmod 600 $CONF/pg_hba.conf", on="both"),
    "umask 077": Change(
        "sed -i 's/^UMASK.*/UMASK 077/' /etc/login.defs; echo umask 077 >> /etc/profile", on="both", needs="host"
    ),
    "no shell for postgres": Change("usermod --lock --shell /usr/sbin/nologin postgres", on="both", needs="host"),
    "sudo needs a terminal": Change(
        "printf 'Defaults use_pty, requiretty\\nDefaults:root,dba !requiretty\\n' > /etc/sudoers.d/audit",
        on="both",
        needs="agent",
    ),
    "any standby made synchronous": Change("alter \"synchronous_standby_names = '*'\"", on="primary", needs="host"),
    "the standby's upstream emptied": Change("alter \"primary_conninfo = ''\"", needs="host"),
}
NAMED = {
    "the replication role expires": _sql("ALTER ROLE pgha_replication VALID UNTIL '2020-01-01'", "has expired", 1),
    "REPLICATION taken away": _sql("ALTER ROLE pgha_replication NOREPLICATION", "lacks the attribute REPLICATION", 1),
    "an unknown role locked": _sql("ALTER ROLE pgha_rewind NOLOGIN", "pgha_rewind may not log in", 1),
    "a connection limit": _sql("ALTER ROLE pgha_rewind CONNECTION LIMIT 0", "has a connection limit of 0", 1),
    "a password rotated by hand (Patroni 1611)": _sql(
        "ALTER ROLE pgha_rewind PASSWORD 'other'", "password authentication failed", 2
    ),
    "an unknown role dropped": _sql("DROP OWNED BY pgha_rewind; DROP ROLE pgha_rewind", "does not exist", 3),
    "file access revoked": _sql("REVOKE ALL ON FUNCTION pg_read_binary_file(text) FROM pgha_rewind", "lacks EXECUTE"),
    "a membership revoked": _sql("REVOKE pg_checkpoint FROM pgha_rewind", "lacks pg_checkpoint"),
    "the agent's role locked": _sql("ALTER ROLE pgha_agent NOLOGIN", "pgha_agent may not log in", 1, "agent"),
    "the agent's database closed": _sql(
        "ALTER DATABASE pgha ALLOW_CONNECTIONS false", "not currently accepting", 2, "agent"
    ),
    "peer authentication replaced": Change(
        "sed -i '/^local.* postgres /s/peer/scram-sha-256/' $CONF/pg_hba.conf", "does not admit postgres", batch=3
    ),
    "pg_hba.conf from a template (Patroni 2310)": Change(
        "sed -i /pgha_replication/d $CONF/pg_hba.conf", "does not admit pgha_replication", "primary", 3
    ),
    "a typo in pg_hba.conf": Change(
        "echo host all all 10.0.0.0/33 md5 >> $CONF/pg_hba.conf", "of pg_hba.conf is invalid", batch=1
    ),
    "pg_ident.conf emptied": Change(": > $CONF/pg_ident.conf", "does not map pgha-agent", "primary", 1, "agent"),
    "the password file deleted": Change("rm $PGPASS", "no password supplied", "primary", 2),
    "the authority's certificate deleted": Change(
        "rm $CONF/pgha-ca.crt", "could not load root certificate file", batch=3
    ),
    "the key made readable (CloudNativePG 8838)": Change(
        "chmod 644 $CONF/pgha-server.key", "group or world access", batch=2
    ),
    "the data made readable (Postgres.app 675)": Change("chmod 755 $DATA", "with the mode 0700 or 0750", batch=1),
    "a library that is not installed": _alter(
        "shared_preload_libraries = pgaudit", 'could not access file "pgaudit"', 1
    ),
    "more shared_buffers than memory": _alter("shared_buffers = '4TB'", "MB of shared memory"),
    "huge pages that are not reserved": _alter("huge_pages = on", "MB of huge pages"),
    "fewer connections than are reserved": _alter("max_connections = 2", "must be less than"),
    "a revocation list that is missing": _alter("ssl_crl_file = 'root.crl'", "revocation list"),
    "wal_level lowered": _alter("wal_level = minimal", "WAL streaming"),
    "listen_addresses narrowed": _alter("listen_addresses = localhost", "listen_addresses is localhost", 2),
    "the socket closed to others": _alter(
        "unix_socket_permissions = '0700'", "unix_socket_permissions is 0700", 2, "agent"
    ),
    "a log directory that does not exist": Change(
        "mkdir -m 755 $CONF/audit; alter 'logging_collector = on'; alter \"log_directory = '$CONF/audit/log'\"",
        "audit/log is missing",
    ),
    "a setting of an older version": _append("checkpoint_segments = 32", "unrecognized configuration parameter"),
    "an unclosed quote": _append("log_line_prefix = '%m", "syntax error"),
    "an include that is gone": _append("include 'tuning.conf'", "could not open configuration file"),
    "a locale that was removed": _append("lc_monetary = 'xx_YY.UTF-8'", 'invalid value for parameter "lc_monetary"'),
    "a file written with umask 077": Change("umask 077; echo work_mem = 8MB > $CONF/conf.d/audit.conf", "cannot read"),
    "a service disabled": Change("systemctl disable pgha-observer", "does not start at boot", batch=1, needs="host"),
    "the packaged unit masked": Change(
        "systemctl mask postgresql@$(basename $(dirname $CONF))-main", "is masked", batch=1, needs="agent"
    ),
    "sudoers cleaned up": Change("rm /etc/sudoers.d/pgha-agent", "through sudo", batch=2, needs="agent"),
    "an account expired": Change("chage --expiredate 1 pgha-agent", "through sudo", batch=1, needs="agent"),
}
