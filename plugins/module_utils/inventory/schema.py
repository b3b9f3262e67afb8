# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema of every ``pgha_*`` variable.

Pure data. Normalisation, defaults, validation of choices and keys, the suggestions for unknown variables, and the
variable reference in the manual all derive from it. Descriptions are Markdown.
"""

from __future__ import annotations

import enum
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ..common import timeouts
from ..common.text import sizes, spellings
from ..fencing.device import FAST_OFF_SECONDS, MAX_OFF_SECONDS, SLOW_OFF_SECONDS
from . import readers
from .backup import readers as backup_readers
from .postgresql import application_readers

PREFIX = "pgha_"


class Scope(enum.Enum):
    """Where a variable is set."""

    CLUSTER = "cluster"
    """In ``group_vars/all.yml``."""
    HOST = "host"
    """For each host in the inventory."""
    RUN = "run"
    """With ``-e``, for one playbook run."""


@dataclass(frozen=True)
class Key:
    """A key of a mapping, or of each mapping in a list.

    :ivar type: ``str``, ``int``, ``float``, ``bool``, ``path``, ``list`` or ``dict``, as in Ansible's argument specs.
    :ivar default: None if there is none.
    """

    type: str
    description: str
    default: Any = None
    required: bool = False


@dataclass(frozen=True)
class Variable:
    """One variable.

    :ivar type: as for a :class:`Key`.
    :ivar read: converts any accepted spelling to the canonical value.
    :ivar default: replaces an undefined variable, null and a blank string.
    :ivar required: must be defined on the stacks that use it.
    :ivar choices: each valid value and its meaning; for a list, each element that has an effect.
    :ivar keys: the nested keys.
    :ivar stacks: the stacks that use it; empty for all.
    :ivar playbooks: the playbooks that a run option affects; empty for all.
    :ivar may_differ: a host may have its own value of this cluster-wide variable.
    :ivar scope: follows from the table that lists it.
    """

    type: str
    description: str
    read: Callable[[Any], Any]
    default: Any = None
    required: bool = False
    choices: Mapping[str, str] = field(default_factory=dict)
    keys: Mapping[str, Key] = field(default_factory=dict)
    stacks: tuple[str, ...] = ()
    playbooks: tuple[str, ...] = ()
    may_differ: bool = False
    scope: Scope = Scope.CLUSTER

    @property
    def uniform(self) -> bool:
        """Whether validation refuses a host-specific value, because it checks only the controller's."""
        return self.scope is Scope.CLUSTER and not self.may_differ

    @property
    def allowed(self) -> tuple[Any, ...]:
        """The only valid values of a boolean or keyword; empty for any other variable."""
        if self.type == "bool":
            return (True, False)
        return tuple(self.choices) if self.type == "str" else ()


_PEER_KEYS = {
    "cluster": Key("str", "The `pgha_cluster_name` of the other cluster. Both use the same secrets file."),
    "hosts": Key("list", "The address of each of its database nodes, and not a VIP."),
    "port": Key("int", "The port of its PostgreSQL. By default, that of this cluster."),
    "networks": Key("list", "Further networks that its nodes connect from, as with NAT or several interfaces."),
    "ca": Key("str", "The authority of its certificates, as PEM text or a file on the controller."),
    "method": Key(
        "str",
        "`physical`, or `logical` for a [move to another version](../guides/logical-move.md).",
        default="physical",
    ),
    "apply_delay": Key("str", "For how long this cluster holds commits back while it follows, such as `1h`."),
}

_CLUSTER = {
    "stack": Variable(
        "str",
        "The software that decides on failover and moves the VIPs.",
        spellings.keyword,
        required=True,
        choices={
            "pacemaker": "Corosync and Pacemaker, with streaming replication.",
            "keepalived": "`pgha-agent` with VRRP as witness, and streaming replication.",
            "vote": "`pgha-agent` with a witness host, and streaming replication.",
            "drbd": "Corosync and Pacemaker, with the data on a DRBD device or a shared disk.",
            "patroni": "Patroni on ZooKeeper or etcd, with streaming replication and without VIPs.",
        },
    ),
    "cluster_name": Variable(
        "str",
        "Up to 32 lower-case letters, digits and hyphens, starting with a letter. Clusters on the same network need "
        "different names.",
        spellings.keyword,
        required=True,
    ),
    "primary": Variable(
        "str",
        "The node that becomes the primary of a new cluster. Later deploys keep the current primary.",
        readers.node,
        required=True,
    ),
    "networks": Variable(
        "dict",
        "The subnets of the cluster in CIDR form, by name. They must not overlap. Further names are allowed; Corosync "
        "uses each network in which every node has an address as a link.",
        readers.networks,
        required=True,
        keys={
            "public": Key(
                "str",
                "The network of the clients and of the write and read VIPs. A list if the hosts are in different "
                "routed subnets, which needs `vote` without VIPs, or `patroni`.",
                required=True,
            ),
            "replication": Key("str", "A separate network for streaming replication. DRBD needs one."),
            "management": Key("str", "The network of the BMCs, and the preferred route to the witness."),
        },
    ),
    "virtual_addresses": Variable(
        "dict",
        "The VIPs. They must be unused addresses that belong to no host.",
        readers.addresses,
        default={},
        keys={
            "write": Key("str", "On the primary, in the public network. Optional on `vote`. `patroni` has no VIPs."),
            "read": Key("str", "On a standby if possible, in the public network. Not on `drbd`."),
            "replication": Key(
                "str",
                "On the primary, in the replication network. Only on `pacemaker`, whose standbys otherwise stream "
                "through the write VIP.",
            ),
        },
    ),
    "replication_mode": Variable(
        "str",
        "When a commit is acknowledged. The `drbd` stack accepts only `sync`.",
        spellings.keyword,
        default="sync",
        choices={
            "sync": "Commits wait for a standby. If none is left, the primary runs without a synchronous standby.",
            "async": "Commits do not wait, and a failover may lose the latest ones. On `pacemaker` and `patroni`.",
            "strict": "Commits always wait for a standby, even while none is left. Not on `drbd`.",
        },
    ),
    "failure_tolerance_seconds": Variable(
        "float",
        "A node that stalls for less than this is neither fenced nor demoted. All failure detection timeouts derive "
        f"from it. From {timeouts.LOWEST:g} to {timeouts.HIGHEST:g}.",
        spellings.text,
        default=timeouts.DEFAULT,
    ),
    "client_networks": Variable(
        "list",
        "The networks from which clients may connect, over TLS and with a password.",
        readers.network_list,
        default=[],
        may_differ=True,
    ),
    "ping_targets": Variable(
        "list",
        "Addresses outside the cluster that answer ping over the public network, such as the gateway. A node that "
        "reaches none of them should not be the primary. The `keepalived` stack needs at least one.",
        readers.host_list,
        default=[],
        may_differ=True,
    ),
    "secrets_file": Variable(
        "path",
        "The file on the controller that holds the cluster's passwords and keys. The first deploy creates it with mode "
        "0600. It is encrypted if that run has a vault password, and otherwise git ignores it.",
        spellings.text,
        default="",
        required=True,
        may_differ=True,
    ),
    "postgresql_settings": Variable(
        "dict",
        "PostgreSQL settings by name; may differ per node. Settings that the cluster manages itself are refused.",
        readers.settings,
        default={},
        may_differ=True,
    ),
    "firewall": Variable(
        "bool",
        "Restrict the cluster's ports to its own hosts, and the PostgreSQL port also to `pgha_client_networks`. Other "
        "ports and existing rules are not affected.",
        spellings.boolean,
        default=False,
    ),
    "accept_split_brain": Variable(
        "bool",
        "Allow nodes without a fence device. After a network partition two nodes may then accept writes, and the "
        "commits of one are lost. Refused on a shared disk.",
        spellings.boolean,
        default=False,
        stacks=("pacemaker", "drbd"),
    ),
    "clone_max_rate": Variable(
        "int",
        "The transfer rate limit for cloning a standby, in kB/s, from 32 to 1048576; 0 for no limit. The suffixes `k` "
        "and `M` are accepted.",
        readers.rate,
        default=0,
        stacks=("pacemaker", "keepalived", "vote", "patroni"),
        may_differ=True,
    ),
    "poolers": Variable(
        "list",
        "Your own PgBouncer instances to pause during a switchover, so that their clients wait instead of seeing an "
        "error. The nodes must be able to reach them. Those of `pgha_pgbouncer` need no entry.",
        readers.poolers,
        default=[],
        keys={
            "host": Key("str", "Its address.", required=True),
            "port": Key("int", "Its port.", default=6432),
            "user": Key("str", "One of its `admin_users`.", required=True),
            "password": Key("str", "The password of that user. Keep it in a vault.", required=True),
        },
        may_differ=True,
    ),
    "hooks": Variable(
        "dict",
        "Where the nodes send [alerts](../guides/alerts.md), such as for a failover.",
        readers.hooks,
        default={},
        keys={
            "command": Key("str", "A program with arguments. It receives the event as JSON on standard input."),
            "webhook": Key("str", "A URL that receives the event as JSON."),
            "webhook_proxy": Key("str", "The HTTP proxy that the webhook is reached through, as a URL."),
            "mail": Key("str", "One or more addresses, reached through the local MTA."),
        },
        may_differ=True,
    ),
    "rejoin": Variable(
        "str",
        "What a former primary does after a failover. It acts only if its diverged WAL provably holds no acknowledged "
        "commit, so never in `async` mode or after `failover.yml`. On `patroni`, Patroni rewinds without that "
        "proof, also after `failover.yml`, and `clone` is refused.",
        spellings.keyword,
        default="rewind",
        choices={
            "rewind": "It rewinds itself and becomes a standby. It clones only if the rewind was interrupted or gets "
            "no connection slot, and the disk has room. Otherwise it waits for the operator.",
            "clone": "The same, but if it cannot be rewound, it copies all data from the primary.",
            "manual": "It stays stopped until the operator runs `rebuild_standby.yml`.",
        },
        stacks=("pacemaker", "keepalived", "vote", "patroni"),
    ),
    "watchdog": Variable(
        "dict",
        "Turns on [watchdog fencing](../guides/watchdog.md), as the last fencing level or as the only one. `true` "
        "selects the defaults. Needs a witness or three nodes. Refused in `async` mode and on a shared disk.",
        readers.watchdog,
        default={},
        keys={
            "device": Key("path", "The watchdog device.", default=readers.WATCHDOG_DEFAULTS["device"]),
            "module": Key("str", "A kernel module to load for it, such as `iTCO_wdt`, `i6300esb` or `softdog`."),
            "timeout_seconds": Key("int", "Raises the timeout above the one that the failure tolerance requires."),
        },
        stacks=("pacemaker", "drbd"),
    ),
    "health_port": Variable(
        "int",
        "The port of the [health endpoints](../guides/health.md), from 1024 to 65535; 0 turns them off.",
        spellings.integer,
        default=8008,
    ),
    "control_port": Variable(
        "int",
        "The TCP port on which `pgha why` and [`pgha switchover`](../guides/switchover.md) reach the other nodes, "
        "from 1024 to 65535; 0 turns that off.",
        spellings.integer,
        default=5481,
    ),
    "monitors": Variable(
        "list",
        "The addresses or networks of monitoring servers and load balancers. Only they and the cluster's hosts get "
        "`/metrics` and the exporters. The other health endpoints also answer `pgha_client_networks` and "
        "`pgha_poolers`.",
        readers.network_list,
        default=[],
    ),
    "monitoring": Variable(
        "bool",
        "Install the [Prometheus exporters](../guides/prometheus.md) on the nodes.",
        spellings.boolean,
        default=False,
    ),
    "relay_port": Variable(
        "int",
        "The port of the relay on the witness, from 1024 to 65535. Clusters that share a witness need different ports.",
        spellings.integer,
        default=5433,
        stacks=("vote",),
    ),
    "etcd": Variable(
        "dict",
        "Runs [etcd](../guides/etcd.md). On `vote` it makes fence devices optional and allows one to seven nodes. On a "
        "new `patroni` cluster it replaces ZooKeeper. `true` selects the defaults. Clusters that share a witness need "
        "different ports.",
        readers.etcd,
        default={},
        keys={
            "port": Key("int", "The port for clients.", default=readers.ETCD_DEFAULTS["port"]),
            "peer_port": Key("int", "The port for the other members.", default=readers.ETCD_DEFAULTS["peer_port"]),
        },
        stacks=("vote", "patroni"),
    ),
    "standby_of": Variable(
        "dict",
        "Makes a new cluster a [standby cluster](../guides/standby-cluster.md) of another cluster of ours (`cluster`, "
        "`hosts`), of any PostgreSQL (`hosts`, `user`, `password`) or of a repository (`stanza`, `pgbackrest`). "
        "A promotion needs no change to it.",
        readers.peer,
        default={},
        keys={
            **_PEER_KEYS,
            "user": Key("str", "A role of a foreign source, with REPLICATION and pg_read_all_settings."),
            "password": Key("str", "Its password; keep it in a vault."),
            "sslmode": Key("str", "`verify-full`, `verify-ca` or, without `ca`, `require`.", default="verify-ca"),
            "stanza": Key("str", "The stanza of the source in its repository."),
            "pgbackrest": Key("dict", "pgBackRest's options for that repository, such as `repo1-path`."),
        },
        stacks=("pacemaker", "keepalived", "vote", "patroni"),
    ),
    "copy_of": Variable(
        "dict",
        "Starts a new cluster as a [copy of another's backup](../guides/backups.md#a-copy-for-staging-or-an-audit). "
        "It has no effect once the cluster has data.",
        readers.copy_of,
        default={},
        keys={
            "stanza": Key("str", "The stanza of the source in its repository.", required=True),
            "pgbackrest": Key("dict", "pgBackRest's options for that repository, such as `repo1-path`.", required=True),
            "restore_to": Key("str", "A time with its zone, or an LSN.", default="latest"),
            "restore_point": Key("str", "Instead, the name of a restore point."),
        },
        stacks=("pacemaker", "keepalived", "vote", "patroni"),
    ),
    "standby_cluster": Variable(
        "dict",
        "The [standby cluster](../guides/standby-cluster.md) that may copy this cluster and take over from it, and "
        "that this cluster then follows.",
        readers.peer,
        default={},
        keys=_PEER_KEYS,
        stacks=("pacemaker", "keepalived", "vote", "patroni"),
    ),
    "patroni": Variable(
        "dict",
        "The settings of [Patroni and ZooKeeper](../guides/patroni.md). Times are in seconds.",
        readers.patroni,
        default={},
        keys={
            "ttl": Key("int", "The duration of the leader lease: 30, or what the next two require. At least 20."),
            "loop_wait": Key("int", "The interval of Patroni's checks: 10."),
            "retry_timeout": Key("int", "How long a primary retries ZooKeeper: 10, or above the failure tolerance."),
            "primary_start_timeout": Key("int", "How long a crashed primary may take to restart: 300. 0 fails over."),
            "failsafe_mode": Key(
                "bool", "Without ZooKeeper, a primary continues if it reaches all members.", default=True
            ),
            "quorum": Key(
                "bool", "With Patroni 4 and three or more nodes, any standby may confirm a commit.", default=True
            ),
            "port": Key("int", "The port of Patroni's REST API.", default=8009),
            "zookeeper": Key("list", "The three hosts of the ensemble. By default the witness and the first nodes."),
        },
        stacks=("patroni",),
    ),
    "storage": Variable(
        "str",
        "How both nodes get access to the data.",
        spellings.keyword,
        default="replicated",
        choices={
            "replicated": "Each node has its own disk, and DRBD replicates it.",
            "shared": "Both nodes reach the same disk (SAN, iSCSI). Each node needs a fence device.",
        },
        stacks=("drbd",),
    ),
    "service": Variable(
        "dict",
        "A systemd service or an [NFS server](../guides/nfs.md) that the cluster runs instead of PostgreSQL.",
        readers.service,
        default="",
        keys={
            "unit": Key("str", "The name of the service, such as `nginx`. Required without `exports`."),
            "packages": Key("list", "The packages to install; may be empty. Required without `exports`."),
            "directory": Key("path", "The service's data directory, where the disk is mounted.", required=True),
            "exports": Key(
                "list", "NFS exports, each with `path`, `clients`, and optionally `options`, `owner`, `group`."
            ),
        },
        stacks=("drbd",),
    ),
}

_STATE = Key("str", "`present`, or `absent` to drop it.", default="present")

_APPLICATION = {
    "databases": Variable(
        "list",
        "The [application's databases](../guides/databases.md). One that is not listed is left alone.",
        application_readers.databases,
        default=[],
        keys={
            "name": Key("str", "Its name.", required=True),
            "owner": Key("str", "The role that owns it. By default `postgres`, or its current owner."),
            "extensions": Key("list", "The extensions to create in it. See `pgha_packages`.", default=[]),
            "encoding": Key("str", "The encoding of a new database."),
            "locale": Key("str", "`LC_COLLATE` and `LC_CTYPE` of a new database. It is generated on every node."),
            "schemas": Key("list", "Schemas, each with `name`, and optionally `owner`, `extensions` and `state`."),
            "settings": Key("dict", "All its settings, such as `timezone`. If omitted, none is changed."),
            "keep_unlisted": Key("list", "`settings`, if those should only add.", default=[]),
            "state": _STATE,
        },
    ),
    "packages": Variable(
        "list",
        "Further packages for every node, such as `postgresql-15-postgis-3`. The major version in a name follows "
        "`postgresql_version`, so an upgrade installs them for the new version. One that is not listed is left alone.",
        readers.keywords,
        default=[],
    ),
    "users": Variable(
        "list",
        "The [application's roles](../guides/databases.md). One that is not listed is left alone.",
        application_readers.users,
        default=[],
        keys={
            "name": Key("str", "Its name, or `PUBLIC` for the privileges of all roles.", required=True),
            "password": Key("str", "Its password or SCRAM verifier; keep it in a vault. By default it is not changed."),
            "attributes": Key(
                "list", "All its attributes, such as `CREATEDB` or `NOLOGIN`. If omitted, none is changed."
            ),
            "member_of": Key("list", "All its groups, such as `pg_read_all_data`. If omitted, none is changed."),
            "settings": Key("dict", "All its settings, such as `statement_timeout`. If omitted, none is changed."),
            "database_settings": Key("dict", "By database, all its settings that apply only there."),
            "keep_unlisted": Key("list", "`attributes`, `member_of` or `settings`, if those only add.", default=[]),
            "connection_limit": Key("int", "The most connections that it may have; -1 for no limit."),
            "privileges": Key(
                "list",
                "Grants, each with `database`, `privileges`, and optionally `type`, `schema`, `objects`, `state`, and "
                "`default_for`: the roles whose later objects it also covers.",
                default=[],
            ),
            "state": _STATE,
        },
    ),
    "sizing": Variable(
        "str",
        "When memory, WAL and parallelism settings are [sized from the smallest node](../guides/settings.md#sizing).",
        spellings.keyword,
        default="new",
        choices={
            "new": "Only for a new cluster. An existing one keeps what it has.",
            "always": "In every deploy, also of an existing cluster. `shared_buffers` then needs a rolling restart.",
            "never": "Not at all. Sized settings are removed.",
        },
    ),
    "memory": Variable(
        "str",
        "The memory to size PostgreSQL for, such as `8GB`, if it must not count on all of a node's.",
        sizes.size,
        default="",
    ),
}

_PROXIES = {
    "haproxy": Variable(
        "dict",
        "Installs [HAProxy](../guides/proxies.md), with a write port and a read port. `true` selects the defaults.",
        readers.haproxy,
        default={},
        keys={
            "write_port": Key("int", "Leads to the primary.", default=readers.HAPROXY["write_port"]),
            "read_port": Key(
                "int", "Leads to the standbys, or else the primary.", default=readers.HAPROXY["read_port"]
            ),
            "max_lag": Key("str", "A standby that lags more gets no reads.", default=readers.HAPROXY["max_lag"]),
        },
    ),
    "replica_port": Variable(
        "int",
        "The port on which HAProxy leads to the [read replicas](../guides/replicas.md) without an apply delay, if "
        "there are any.",
        spellings.integer,
        default=5002,
    ),
    "pgbouncer": Variable(
        "dict",
        "Installs [PgBouncer](../guides/proxies.md#pgbouncer) for `pgha_databases`. `true` selects the defaults.",
        readers.pgbouncer,
        default={},
        keys={
            "port": Key("int", "Its port.", default=readers.PGBOUNCER["port"]),
            "settings": Key("dict", "Settings for `pgbouncer.ini`, such as `pool_mode` (`session`).", default={}),
        },
    ),
    "pgpool": Variable(
        "dict",
        "Installs [Pgpool-II](../guides/proxies.md#pgpool-ii) for `pgha_users`, and HAProxy behind it. `true` selects "
        "the defaults.",
        readers.pgpool,
        default={},
        keys={
            "port": Key("int", "Its port.", default=readers.PGPOOL["port"]),
            "settings": Key("dict", "Settings for `pgpool.conf`, such as `num_init_children`.", default={}),
        },
    ),
    "accept_hba_bypass": Variable(
        "bool",
        "Allow rules in `postgresql_hba` that [a proxy cannot enforce](../guides/proxies.md#who-may-connect).",
        spellings.boolean,
        default=False,
    ),
    "proxy_vip": Variable(
        "str",
        "A VIP for the proxies, in the public network. keepalived moves it between the hosts of the group "
        "`pgha_proxy`; without that group, Pacemaker moves it between the nodes.",
        spellings.address,
        default="",
    ),
}


def _backup_key(name: str, kind: str, description: str) -> tuple[str, Key]:
    return name, Key(kind, description, default=backup_readers.DEFAULTS.get(name), required=name == "repository")


_BACKUP_KEYS = (
    ("repository", "str", "`host` for the host of the group `pgha_backup`, `directory` for a shared mount, or `s3`."),
    ("path", "path", "Required for `directory`. By default `/var/lib/pgbackrest` on a host, and `/` in a bucket."),
    ("encrypt", "bool", "Encrypt the repository with a key from the secrets file. It cannot be changed later."),
    ("retention_days", "int", "Backups and WAL are kept to restore to any moment of this many days."),
    ("retention_full", "int", "Instead, the number of full backups to keep, with their incremental backups and WAL."),
    ("full", "str", "When to take a full backup: a systemd calendar event, or `never`."),
    ("incremental", "str", "When to take an incremental backup."),
    ("verify", "str", "When to restore and check the latest backup."),
    ("verify_directory", "path", "Where to restore it; by default beside the data directory."),
    ("archive_queue_max", "str", "Unarchived WAL is dropped beyond this size; `auto` is half the room of `pg_wal`."),
    ("max_age_hours", "int", "An older latest backup is a problem."),
    ("max_verified_days", "int", "A longer time without a verification is a warning."),
    ("processes", "int", "The number of processes that copy and check."),
    ("port", "int", "The TLS port of pgBackRest on the nodes and the repository host."),
    ("s3_bucket", "str", "The bucket, which must exist."),
    ("s3_endpoint", "str", "The HTTPS endpoint, such as `s3.eu-west-1.amazonaws.com`, with an optional port."),
    ("s3_region", "str", "The region."),
    ("s3_key", "str", "The access key. Without it, the role of the instance is used."),
    ("s3_secret", "str", "The secret key. Keep it in a vault."),
    ("s3_uri_style", "str", "`host`, or `path` for most servers other than AWS."),
    ("s3_ca_file", "path", "A file on the nodes with the endpoint's certificate authority."),
    ("pgbackrest", "dict", "Further options of pgBackRest, such as `repo1-s3-kms-key-id` or `compress-level`."),
    ("second", "dict", "A [second repository](../guides/backups.md#a-second-repository), with the same keys."),
)

_BACKUPS = {
    "backup": Variable(
        "dict",
        "Sets up [backups and WAL archiving](../guides/backups.md) with pgBackRest. `true` selects a repository host.",
        backup_readers.backup,
        default={},
        keys=dict(_backup_key(*row) for row in _BACKUP_KEYS),
    ),
}

_HOST = {
    "tls": Variable(
        "dict",
        "[Your own certificate](../guides/secrets.md#your-own-certificates) for a node or proxy. Each value is PEM "
        "text or the path of a file on the controller.",
        readers.texts,
        default={},
        keys={
            "certificate": Key("str", "The host's certificate, followed by any intermediate ones.", required=True),
            "key": Key("str", "Its private key, without a passphrase. Keep it in a vault.", required=True),
            "ca": Key("str", "The root certificate, or several.", required=True),
        },
    ),
    "addresses": Variable(
        "dict",
        "The host's own address in each network of `pgha_networks`. They must already be configured on the host.",
        readers.addresses,
        default={},
        required=True,
        keys={
            "public": Key("str", "The address in the public network.", required=True),
            "replication": Key("str", "The address in the replication network. Required on the nodes if there is one."),
            "management": Key("str", "The address in the management network."),
        },
    ),
    "fence_devices": Variable(
        "list",
        "The devices with which another node fences this one. Required unless `pgha_replication_mode` is `strict`, or "
        "`pgha_etcd`, `pgha_watchdog` or `pgha_accept_split_brain` is set. Not on `patroni`.",
        readers.fence_devices,
        default=[],
        keys={
            "name": Key("str", "Unique in the cluster: letters, digits, hyphens and dots.", required=True),
            "agent": Key("str", "The fence agent, such as `fence_ipmilan`.", required=True),
            "level": Key(
                "int", "From 1 to 9. Levels are tried in order; all devices of a level must succeed.", default=1
            ),
            "options": Key("dict", "Parameters of the fence agent, such as `ip` and `username`.", default={}),
            "secrets": Key("dict", "Parameters that only root may read, such as `password`.", default={}),
            "off_seconds": Key(
                "int",
                f"How long a power-off takes, up to {MAX_OFF_SECONDS}. By default {FAST_OFF_SECONDS} for IPMI and "
                f"`fence_scsi`, and {SLOW_OFF_SECONDS} for other fence agents.",
            ),
        },
    ),
    "failover_priority": Variable(
        "int",
        "From 0 to 100. A failover or switchover prefers the standby with the highest number, which first fetches the "
        "WAL that it lacks. A node with 0 is never promoted, but commits still wait for it. On `vote` it needs three "
        "or more nodes.",
        spellings.integer,
        default=1,
        stacks=("pacemaker", "vote"),
    ),
    "apply_delay": Variable(
        "str",
        "For how long a [read replica](../guides/replicas.md) holds commits back, such as `30min` or `1h 30min`.",
        readers.delay,
        default="0s",
        stacks=("pacemaker", "keepalived", "vote", "patroni"),
    ),
    "zone": Variable(
        "str",
        "The zone, room or rack of a node or the witness; it needs `pgha_etcd`. A commit then waits for a standby in "
        "another zone than the primary's. Set it on all of these hosts or on none. No zone of several may hold most "
        "of them.",
        spellings.text,
        default="",
        stacks=("vote",),
    ),
    "disk": Variable(
        "path",
        "The empty block device for the data. A shared disk needs the same stable name on both nodes, below "
        "`/dev/disk/by-id`, `/dev/disk/by-path` or `/dev/mapper`.",
        spellings.text,
        required=True,
        stacks=("drbd",),
    ),
}


def _recovery_option(kind: str, description: str, read: Callable[[Any], Any] = spellings.text) -> Variable:
    return Variable(kind, description, read, default=[] if kind == "list" else "", playbooks=("recover_data",))


_RUN = {
    "target": Variable(
        "str",
        "The node to promote, rebuild, add or remove, or to read a backup on. `switchover`, `rebuild_standby`, "
        "`promote_cluster`, `drill` and those for backups can choose one themselves. `rolling_restart` refuses it. "
        "In a logical move, one of the source's `hosts` leads back to it.",
        readers.node,
        default="",
        playbooks=(
            "switchover",
            "failover",
            "rebuild_standby",
            "add_standby",
            "remove_standby",
            "remove_replica",
            "promote_cluster",
            "drill",
            "verify_backup",
            "recover_data",
            "find_transactions",
        ),
    ),
    "accept": Variable(
        "list",
        "The risks to accept. The playbook names the code when it refuses to proceed.",
        readers.risks,
        default=[],
        choices={
            "restart": "A deploy may apply a change that makes Pacemaker restart PostgreSQL.",
            "new_passwords": "The passwords in the secrets file replace different ones on the hosts.",
            "new_keys": "So do its keys and its authority. That interrupts a running cluster, and makes encrypted "
            "backups unreadable.",
            "unencrypted_drbd": "Without a replication network, DRBD sends every block over the clients' network.",
            "long_transaction": "A long-running transaction is aborted.",
            "backup_running": "A running base backup is interrupted.",
            "slot_left_behind": "Replication slots that exist only on the old primary are lost.",
            "not_archived": "WAL that the old primary has not archived leaves a gap in the archive.",
            "data_damaged": "A node with known damage becomes the primary.",
            "rehearsal_failed": "A switchover or restart proceeds although a node may not come back.",
            "proxy_outage": "The only proxy host reboots.",
            "data_loss": "The latest commits may be lost: in a drill in `async` mode, when a standby cluster is "
            "promoted without its source, when a diverged node or site is rewound and not moved aside, or when a "
            "stopped `drbd` cluster is removed.",
            "source_down": "The source of a standby cluster is down, and stays down during the promotion.",
            "node_down": "The unreachable nodes are powered off: in a failover on `vote` with three or more nodes, or "
            "in a standby cluster. There it also gives up a broken one.",
            "peer_data_loss": "Both sites have taken writes, and this one is kept.",
            "collation_mismatch": "An upgrade or a copy proceeds although text indexes have other collation rules.",
            "subscription_reset": "After an upgrade from before 17, subscriptions must copy their tables again.",
            "ddl_freeze": "DDL fails on both sides of a logical move, until it ends.",
            "replica_identity_full": "A logical move sets REPLICA IDENTITY FULL on the tables without a key.",
            "left_behind": "A logical move goes ahead without what it has listed as not carried over exactly.",
            "copy_again": "The copy in a logical move is erased and made again, where it has a gap or differs.",
            "unprotected": "A logical copy is promoted although it is not redundant, backed up and healthy.",
        },
        playbooks=(
            "deploy",
            "switchover",
            "failover",
            "rolling_restart",
            "drill",
            "upgrade",
            "promote_cluster",
            "rebuild_standby",
            "remove_cluster",
            "end_move",
            "preflight",
            "restore",
        ),
    ),
    "accept_loss": Variable(
        "str",
        "The name of the target, repeated to confirm that commits which only another node has will be lost.",
        readers.node,
        default="",
        playbooks=("failover",),
    ),
    "lost": Variable(
        "str",
        "An unreachable standby that will never be started again.",
        readers.node,
        default="",
        playbooks=("remove_cluster",),
    ),
    "log_hours": Variable(
        "int",
        "How many hours of logs to collect.",
        spellings.integer,
        default=24,
        playbooks=("support_bundle",),
    ),
    "thorough": Variable(
        "bool",
        "Run every task, even if the deploy record shows no change since the last deploy.",
        spellings.boolean,
        default=False,
        playbooks=("deploy",),
    ),
    "rebuild": Variable(
        "str",
        "How to rebuild a standby.",
        spellings.keyword,
        default="cheapest",
        choices={
            "cheapest": "Reuse the existing data where possible, for example with `pg_rewind`.",
            "clone": "Copy all data from the primary.",
            "backup": "Restore the latest backup, and fetch only the files that differ from the existing data.",
        },
        playbooks=("rebuild_standby", "add_standby", "deploy", "drill"),
    ),
    "backup_type": Variable(
        "str",
        "The type of the backup. The first, and the first after a gap in the archive, is always a full one.",
        backup_readers.backup_type,
        default="incremental",
        choices={
            "incremental": "The files that changed since the last backup.",
            "differential": "The files that changed since the last full backup.",
            "full": "All files.",
        },
        playbooks=("backup",),
    ),
    "repository": Variable(
        "str",
        "The backup repository to use. By default a backup and a verification use each one that the nodes can read, "
        "and the others the better one.",
        spellings.keyword,
        default="",
        choices={"first": "That of `pgha_backup` itself.", "second": "That of `pgha_backup.second`."},
        playbooks=("backup", "find_transactions", "recover_data", "restore", "verify_backup"),
    ),
    "restore_to": Variable(
        "str",
        "The [target of a restore](../runbooks/restore.md): a time with its zone, an LSN, or `latest`.",
        spellings.text,
        default="",
        playbooks=("recover_data", "restore"),
    ),
    "restore_point": Variable(
        "str",
        "The target of a restore, as the name that was given to `pg_create_restore_point()`.",
        spellings.text,
        default="",
        playbooks=("recover_data", "restore"),
    ),
    "restore_timeline": Variable(
        "int",
        "The timeline to recover along, for a target that an earlier restore has discarded. 0 is the newest.",
        spellings.integer,
        default=0,
        playbooks=("recover_data", "restore"),
    ),
    "restore_before": _recovery_option("int", "The target, as just before this transaction.", spellings.integer),
    "recover_database": _recovery_option("str", "The database to get back, by its name at the target."),
    "recover_tables": _recovery_option("list", "Only these of its tables or views.", backup_readers.names),
    "recover_schemas": _recovery_option("list", "Only the tables of these schemas.", backup_readers.names),
    "recover_into": _recovery_option("str", "The name of the new database; by default `<database>_recovered`."),
    "recover_dump": _recovery_option("path", "Instead, a new file on the node, in the custom format of `pg_dump`."),
    "search_from": Variable(
        "str", "The beginning of the time range.", spellings.text, default="", playbooks=("find_transactions",)
    ),
    "search_to": Variable(
        "str", "Its end; by default now.", spellings.text, default="", playbooks=("find_transactions",)
    ),
    "search_limit": Variable(
        "int",
        "The most lines of each list; 0 for all.",
        spellings.integer,
        default=100,
        playbooks=("find_transactions",),
    ),
    "restart": Variable(
        "str",
        "What to restart.",
        spellings.keyword,
        default="pending",
        choices={
            "pending": "PostgreSQL on the nodes where a changed setting needs a restart.",
            "updates": "Also where a minor PostgreSQL update is available, which is installed during the restart.",
            "all": "PostgreSQL on every node.",
            "corosync": "Corosync, for settings that it reads only at startup.",
            "os_updates": "Every host that has updates, or has installed packages since its boot: update and reboot.",
            "reboot": "Reboot every host, and install nothing.",
        },
        playbooks=("rolling_restart",),
    ),
    "fence_test": Variable(
        "str",
        "A standby to really power off, as a test of its fence device.",
        readers.node,
        default="",
        playbooks=("fence_check",),
    ),
    "fence_test_unproven": Variable(
        "bool",
        "Allow `pgha_fence_test` with a device that cannot report which machine it controls. If it belongs to another "
        "node, that node is powered off.",
        spellings.boolean,
        default=False,
        playbooks=("fence_check",),
    ),
    "verify_max_rate": Variable(
        "int",
        "How fast each node reads its data, in kB/s, from 32 to 1048576; 0 for no limit. `k` and `M` are accepted.",
        readers.rate,
        default=51200,
        playbooks=("verify_data",),
    ),
    "recover_from": Variable(
        "list",
        "The hosts whose secrets are recovered. By default all.",
        spellings.words,
        default=[],
        playbooks=("recover_secrets",),
    ),
    "recover_with": Variable(
        "path",
        "On a standby cluster: the file that was recovered from the primary site.",
        spellings.text,
        default="",
        playbooks=("recover_secrets",),
    ),
    "rotate": Variable(
        "list",
        "What to replace. By default both.",
        readers.rotated,
        default=["passwords", "certificates"],
        choices={
            "passwords": "The passwords of the cluster's own database roles.",
            "certificates": "The keys and certificates that the cluster's authority has issued.",
        },
        playbooks=("rotate_secrets",),
    ),
    "victim": Variable(
        "str",
        "The node whose changes are discarded to resolve a DRBD split brain.",
        readers.node,
        default="",
        stacks=("drbd",),
        playbooks=("drbd_resolve_split_brain",),
    ),
    "keep_copy": Variable(
        "bool",
        "Save a copy of the victim's data before discarding it.",
        spellings.boolean,
        default=True,
        stacks=("drbd",),
        playbooks=("drbd_resolve_split_brain",),
    ),
    "status_file": Variable(
        "path",
        "A file on the controller to which the status is written as JSON.",
        spellings.text,
        default="",
        playbooks=("status",),
    ),
    "status_fail_on": Variable(
        "str",
        "The level at which `status.yml` fails, after it has shown the status and written its files.",
        spellings.keyword,
        default="never",
        choices={
            "never": "It succeeds in every state of the cluster.",
            "down": "Writes are down or blocked, there are two primaries, or no node is reachable.",
            "degraded": "The verdict is not `OK`.",
            "warning": "The verdict is not `OK`, or there is a warning.",
        },
        playbooks=("status",),
    ),
    "status_html": Variable(
        "path",
        "A file on the controller to which the status is written as an HTML page.",
        spellings.text,
        default="",
        playbooks=("status",),
    ),
    "maintenance": Variable(
        "str",
        "Whether to pause or resume automatic failover. Booleans, `pause` and `resume` are accepted too.",
        readers.switch,
        default="",
        choices={"on": "Pause.", "off": "Resume."},
        playbooks=("maintenance",),
    ),
    "confirm": Variable(
        "str",
        "The name of the cluster, as confirmation. Without it, the playbook asks.",
        spellings.keyword,
        default="",
        playbooks=("drill", "end_move", "promote_cluster", "remove_cluster", "restore", "self_test", "upgrade"),
    ),
    "drill_faults": Variable(
        "list",
        "The faults of a drill, in order. By default, all that the cluster's fencing or etcd allows.",
        readers.risks,
        default=[],
        choices={
            "switchover": "A planned switchover.",
            "kill": "SIGKILL for the primary's postmaster.",
            "hang": "SIGSTOP for all of the primary's PostgreSQL, until it is replaced. Not on `drbd` or `patroni`.",
            "stall": "PostgreSQL and the cluster manager stop on the primary for 40 % of the failure tolerance.",
            "fence_standby": "The primary fences a standby.",
            "fence_primary": "A standby fences the primary.",
            "isolate_standby": "With `pgha_etcd` on `vote`: the standby loses the primary and the witness for a while.",
            "isolate_primary": "Likewise the primary, from which the standby takes over.",
        },
        playbooks=("drill",),
    ),
    "drill_hold": Variable(
        "bool",
        "On a standby cluster, leave the test copy writable until the next run.",
        spellings.boolean,
        default=False,
        playbooks=("drill",),
    ),
    "source_control_data": Variable(
        "path",
        "A file on the controller with the output of `LC_ALL=C pg_controldata` on a foreign source that has stopped.",
        spellings.text,
        default="",
        playbooks=("promote_cluster",),
    ),
    "drill_client": Variable(
        "str",
        "The inventory host that writes during a drill. It must be in `pgha_client_networks`, have psycopg2, and not "
        "be a database node.",
        spellings.text,
        default="localhost",
        playbooks=("drill",),
    ),
    "output_directory": Variable(
        "path",
        "The directory on the controller that receives the files.",
        spellings.text,
        default=".",
        playbooks=("drill", "monitoring_config", "self_test", "support_bundle"),
    ),
    "status_query": Variable(
        "str",
        "A JMESPath expression that selects a value from the status JSON, for scripts.",
        spellings.text,
        default="",
        playbooks=("status",),
    ),
    "playbook_options": Variable(
        "str",
        "Options to include in every `ansible-playbook` command that a message suggests, such as `--ask-vault-pass`. "
        "Usually set in the inventory.",
        readers.command_line,
        default="",
    ),
}

_SCOPES = {Scope.CLUSTER: _CLUSTER | _APPLICATION | _PROXIES | _BACKUPS, Scope.HOST: _HOST, Scope.RUN: _RUN}
VARIABLES: Mapping[str, Variable] = {
    name: replace(variable, scope=scope) for scope, table in _SCOPES.items() for name, variable in table.items()
}
"""By name, without the prefix."""

INVENTORY = frozenset(name for name, variable in VARIABLES.items() if variable.scope is not Scope.RUN)
RUN_OPTIONS = frozenset(VARIABLES) - INVENTORY

INTERNAL = frozenset(
    {
        "addition", "compared", "config", "new_paths", "replace_data", "restored",
        "data_plan", "drill", "due", "failover", "health_sources",
        "leaving", "limits", "module_environment", "play", "rebuild_order", "reload", "reloaded", "removal",
        "restart_order", "secrets", "since", "split_brain", "status", "switchover", "timeouts", "topology",
        "verify", "backup_order", "restore_order", "upgrade_order", "promotion",
    }
)  # fmt: skip
"""The variables that the playbooks set themselves and pass between plays, without the prefix."""
