# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The set-ups that the server tests run on. Each is an example inventory on a lab of its own."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from .. import guides
from ..operations import releases
from .examples import BACKUPS, COMPANY_NAMES, NETWORKS, PROXIES, PROXY_PAIR, THIRD_NODE, Example
from .wan import ROUND_TRIP_SECONDS

FAR, ARCHIVE = "/var/lib/postgresql/far", "/var/lib/postgresql/archive"
"""The directories of a tablespace and of a WAL archive, which a rebuild must also restore."""
WEBHOOK_PORT, HOOK_LOG = 8099, "/var/tmp/pgha-events"
SUBNETS = {name: f"{{prefix}}.{number}.0/24" for number, name in enumerate(NETWORKS)}
NEARBY_SECONDS = 0.002
"""The round trip between two clusters in one place."""

HARDENED = """set -e
id postgres || useradd --system --home-dir /var/lib/postgresql postgres
usermod --shell /usr/sbin/nologin postgres
echo 'proc /proc proc defaults,hidepid=2 0 0' >>/etc/fstab && mount -o remount,hidepid=2 /proc"""
"""Service accounts have no shell, and users cannot see each other's processes."""
OLD_PACKAGES = """set -e; cd /etc/apt
head -n 1 sources.list | sed 's/trixie/bookworm/; s/forky/trixie/' >sources.list.d/previous.list
apt-get -qq update"""
"""Debian was upgraded before its PostgreSQL."""


@dataclass(frozen=True)
class Setup:
    """One set-up.

    :ivar second: a further cluster, at another site.
    :ivar round_trip: the seconds between the two.
    :ivar commit: the release whose example is used.
    :ivar untidy: the application also has its untidy database.
    :ivar prepare: a shell script for each node, before the first deploy of a test that is no journey.
    """

    example: Example
    second: Example | None = None
    round_trip: float = ROUND_TRIP_SECONDS
    commit: str = ""
    untidy: bool = False
    prepare: str = ""


def _host(group: str, name: str, number: int, *networks: str) -> str:
    addresses = ", ".join(f"{network}: {{prefix}}.{NETWORKS.index(network)}.{number}" for network in networks)
    return f"{group}: {{hosts: {{{name}: {{ansible_host: {{prefix}}.2.{number}, pgha_addresses: {{{addresses}}}}}}}}}"


def _nodes(variables: str) -> str:
    """As variables of each host, because those of a group would not override the example's."""
    return f"pgha_database: {{hosts: {{db1: &both {{{variables}}}, db2: *both}}}}"


def _disks(megabytes: int, more: str = "") -> str:
    return _nodes(f"lab_disks: [{{name: data, megabytes: {megabytes}, {more}}}]")


REPOSITORY_HOST = "all: {vars: {pgha_backup: {repository: host, encrypt: true}}}\n" + _host(
    "pgha_backup", "backup1", 31, "public", "management"
)
PATRONI_THIRD_NODE = _host("pgha_database", "db3", 13, *NETWORKS)
_PATRONI_THREE = """
all: {vars: {pgha_etcd: true}}
pgha_database: {hosts: {db3: {ansible_host: {prefix}.0.13, pgha_addresses: {public: {prefix}.0.13}}}}
"""
_PATRONI_NETWORKS = (
    _host("pgha_database", "db1", 11, *NETWORKS),
    _host("pgha_database", "db2", 12, *NETWORKS),
    _host("pgha_vote", "vote1", 19, *NETWORKS),
)
_SAN = (
    _nodes(
        """lab_disks: [{name: data, server: san1}], pgha_disk: /dev/disk/by-id/scsi-360014056461746100000000000000000,
        pgha_fence_devices: [
          {name: "fence-{{ inventory_hostname }}", agent: fence_ipmilan, level: 1,
           options: {ip: "{prefix}.2.1{{ ansible_host[-2:] }}", username: fencing, lanplus: 1, cipher: 3},
           secrets: {password: "{{ vault_fence_db1_password }}"}},
          {name: "fence-disk-{{ inventory_hostname }}", agent: fence_scsi, level: 2,
           options: {devices: "{{ pgha_disk }}"}}]"""
    ),
    _host("lab_storage", "san1", 18, *NETWORKS),
    "lab_storage: {vars: {lab_kind: machine, lab_memory: 512, lab_disks: [{name: data, megabytes: 256}]}}",
)
_ZONES = {"db1": (10, 11), "db2": (20, 12), "vote1": (30, 19), "proxy1": (10, 21), "proxy2": (20, 22)}
_ROUTED = (
    "pgha_proxy: {hosts: {proxy1: , proxy2: }}",
    *(
        f"all: {{hosts: {{{host}: {{ansible_host: &own {{prefix}}.{zone}.{number}, pgha_addresses: {{public: *own}}, "
        f"lab_addresses: {{zone{zone}: *own}}, lab_bmc_address: {{prefix}}.2.1{number}}}}}}}"
        for host, (zone, number) in _ZONES.items()
    ),
)
_ZONE_SUBNETS = {f"zone{zone}": f"{{prefix}}.{zone}.0/24" for zone in (10, 20, 30)}
_ON_ONE_NETWORK = """
all:
  vars:
    pgha_haproxy: true
    pgha_pgbouncer: true
    pgha_pgpool: true
    pgha_backup: {repository: host, encrypt: true, full: "Sat..Mon */12:00"}
    postgresql_tls_names: [db.example.com]
pgha_proxy:
  hosts:
    proxy1: {ansible_host: {prefix}.0.21, pgha_addresses: {public: {prefix}.0.21}}
pgha_backup:
  hosts:
    proxy1:
"""
_VIPS_AND_BACKUPS = """
all:
  vars:
    pgha_virtual_addresses: {write: {prefix}.0.100, read: {prefix}.0.101}
    pgha_backup: {repository: host, encrypt: true}
pgha_backup:
  vars: {ansible_become: true}
  hosts:
    backup1: {ansible_host: {prefix}.0.31}
"""
_SPARE = "pgha_vote:\n  hosts:\n" + "".join(
    f"    {name}: {{ansible_host: {{prefix}}.2.{number}, pgha_addresses: {{public: {{prefix}}.0.{number}, "
    f"replication: {{prefix}}.1.{number}, management: {{prefix}}.2.{number}}}}}\n"
    for name, number in (("vote1", 19), ("db4", 14), ("db5", 15))
)
"""Hosts that can be a witness or a node. The journey gives them their groups."""
_FIVE_IN_ZONES = """
all:
  vars: {pgha_haproxy: true, pgha_pgbouncer: true, pgha_pgpool: true}
pgha_database:
  hosts:
    db1: {pgha_zone: north}
    db2: {pgha_zone: north}
    db3: {pgha_zone: south}
    db4: {pgha_zone: south, ansible_host: {prefix}.0.14}
    db5: {pgha_zone: west, ansible_host: {prefix}.0.15}
pgha_proxy:
  vars: {ansible_become: true}
  hosts:
    proxy1: {ansible_host: {prefix}.0.21}
"""
_PROXY_HOSTS = guides.example("guides/proxies.md", "p1:", {"192.0.2.": "{prefix}.0."})
_REPLICAS = guides.example("guides/replicas.md", "r1:", {"192.0.2.": "{prefix}.0."})
_HAPROXY_ON_WITNESS = """
all: {vars: {pgha_haproxy: true}}
pgha_proxy: {hosts: {vote1: }}
pgha_replica: {vars: {ansible_become: true}}
"""

# The observers must reach a node over any remaining network.
_OBSERVED = {"pgha_client_networks": list(SUBNETS.values()), "pgha_memory": "1GB"}
_TABLESPACE = {**_OBSERVED, "pgha_firewall": True, "postgresql_tablespace_directories": [FAR]}
_STREAMING = {**_TABLESPACE, "postgresql_archive_directory": ARCHIVE}
# These tests recover with the playbooks.
_MANUAL = {**_STREAMING, "pgha_rejoin": "manual"}
_HOOKS = {"command": f"tee -a {HOOK_LOG}", "webhook": f"http://{{prefix}}.2.1:{WEBHOOK_PORT}/pgha"}
_UNATTENDED = {**_STREAMING, "pgha_hooks": {**_HOOKS, "mail": "root@localhost"}}
_SHARED = {**_OBSERVED, "pgha_storage": "shared"}
_WATCHDOG: dict[str, Any] = {**_OBSERVED, "pgha_watchdog": {"module": "softdog", "device": "/dev/watchdog1"}}
_PROXIED = {
    **_OBSERVED,
    "pgha_firewall": True,
    "pgha_users": [{"name": "shop", "password": "{{ vault_shop_password }}"}],
    "pgha_databases": [{"name": "shop", "owner": "shop"}],
    "pgha_haproxy": True,
    "pgha_pgbouncer": {"settings": {"pool_mode": "transaction"}},
}
_EXPORTS = [
    {"path": "/srv/nfs/data", "clients": "{prefix}.0.0/24", "owner": "nobody"},
    {"path": "/srv/nfs/other", "clients": ["192.0.2.7", "2001:db8::/64"], "options": "ro"},
]


def _drbd(*additions: str, megabytes: int = 256, **variables: Any) -> Example:
    """A small disk keeps each resync short."""
    small = {**_OBSERVED, "pgha_postgresql_settings": {"wal_keep_size": 0}}
    return Example("drbd", additions=(*additions, _disks(megabytes)), variables={**small, **variables})


def _on_15(example: Example, **variables: Any) -> Setup:
    variables = {**example.variables, **variables, "postgresql_version": 15}
    return Setup(replace(example, release="trixie", bare=True, variables=variables), prepare=OLD_PACKAGES)


def _own_build(inventory: str) -> Setup:
    places = "all: {vars: {postgresql_port: 1921, postgresql_data_directory: /home/postgres/data}}"
    return Setup(Example(inventory, release="trixie", additions=(BACKUPS, places), bare=True, build="17.2"))


def _released(commit: str, *, untidy: bool = False) -> Setup:
    return Setup(Example("vote", additions=(PROXIES, BACKUPS)), commit=commit, untidy=untidy)


_PACEMAKER_BACKUPS = Example("pacemaker", release="trixie", additions=(REPOSITORY_HOST,), variables=_TABLESPACE)
_VOTE_BACKUPS = Example("vote", additions=(REPOSITORY_HOST,), variables=_TABLESPACE)
_DRBD_BACKUPS = _drbd(REPOSITORY_HOST, megabytes=1024)

_JOURNEYS = {
    "pacemaker": Setup(Example("minimal")),
    "vote": Setup(Example("vote", additions=(PROXIES, BACKUPS), disks=("/var",)), untidy=True),
    "cloud": Setup(Example("cloud", release="trixie")),
    "keepalived": Setup(Example("keepalived", release="trixie", additions=(PROXY_PAIR,), disks=("/var",))),
    "patroni": Setup(Example("patroni", additions=(BACKUPS,), renamed=COMPANY_NAMES)),
    "drbd": Setup(Example("drbd")),
    "three_nodes": Setup(Example("pacemaker", release="trixie", additions=(THIRD_NODE,))),
    "patroni_etcd": Setup(Example("patroni", release="trixie", additions=(BACKUPS, "all: {vars: {pgha_etcd: true}}"))),
    "major_upgrade": Setup(
        Example("vote", release="trixie", additions=(BACKUPS,), renamed=COMPANY_NAMES, bare=True), untidy=True
    ),
    "vote_from_0_4_0": _released(releases.RELEASE_0_4_0, untidy=True),
    "vote_from_0_3_0": _released(releases.RELEASE_0_3_0),
    "vote_from_0_2_0": _released(releases.RELEASE_0_2_0),
    "pacemaker_from_0_4_0": Setup(Example("pacemaker"), commit=releases.RELEASE_0_4_0),
    "pacemaker_from_0_3_0": Setup(Example("pacemaker", additions=(THIRD_NODE,)), commit=releases.RELEASE_0_3_0),
    "ordinary_days": Setup(Example("minimal", release="trixie", additions=(_ON_ONE_NETWORK,), renamed=COMPANY_NAMES)),
    "whole_life": Setup(Example("vote", additions=(BACKUPS, PROXY_PAIR), bare=True)),
    "etcd_faults": Setup(Example("vote", additions=(PROXIES,))),
    "sick_pacemaker": Setup(Example("pacemaker", disks=("/var",))),
    "sick_cloud": Setup(Example("cloud", disks=("/var",))),
    "changed_pacemaker": Setup(Example("pacemaker")),
    "changed_cloud": Setup(Example("cloud", release="trixie")),
    "deleted_data": Setup(
        Example("pacemaker", release="trixie", additions=("pgha_backup: {hosts: {vote1: }}",)),
        Example("cloud", release="trixie"),
        untidy=True,
    ),
    "sites": Setup(Example("vote", additions=(BACKUPS,)), Example("vote", additions=(BACKUPS,))),
    "sites_mixed": Setup(Example("vote"), Example("pacemaker"), untidy=True),
    "sites_pacemaker": Setup(Example("pacemaker"), Example("pacemaker")),
    "sites_patroni": Setup(Example("patroni"), Example("patroni")),
    "sites_repository": Setup(Example("minimal"), Example("vote", additions=(PROXIES,))),
    "migration": Setup(Example("minimal"), Example("vote", additions=(BACKUPS,))),
    "move": Setup(
        Example("pacemaker"), Example("cloud", release="trixie", additions=(BACKUPS,)), NEARBY_SECONDS, untidy=True
    ),
    "move_patroni": Setup(Example("patroni"), Example("minimal", release="trixie"), NEARBY_SECONDS),
    "move_plain": Setup(Example("minimal"), Example("minimal", release="trixie"), NEARBY_SECONDS),
}
_OTHERS = {
    "pacemaker_faults": Setup(Example("pacemaker", variables=_MANUAL)),
    "pacemaker_changes": Setup(Example("pacemaker", variables=_MANUAL)),
    "keepalived_faults": Setup(Example("keepalived", variables=_MANUAL, bare=True), prepare=HARDENED),
    "vote_faults": Setup(Example("vote", variables=_MANUAL)),
    "patroni_faults": Setup(
        Example("patroni", additions=_PATRONI_NETWORKS, variables={**_STREAMING, "pgha_networks": SUBNETS})
    ),
    "drbd_faults": Setup(_drbd(), prepare=HARDENED),
    "drbd_changes": Setup(_drbd(), prepare=HARDENED),
    "shared_disk": Setup(
        Example("drbd", additions=(_disks(256, "shared: true"),), variables=_SHARED, storage="shared"), prepare=HARDENED
    ),
    "san": Setup(Example("drbd", additions=_SAN, variables=_SHARED, storage="san")),
    "nfs": Setup(
        Example(
            "drbd",
            additions=(_disks(256), "pgha_vote: {vars: {lab_kind: machine}}"),
            variables={"pgha_service": {"directory": "/srv/nfs", "exports": _EXPORTS}},
        )
    ),
    "web": Setup(_drbd(pgha_service={"unit": "nginx", "packages": ["nginx-light"], "directory": "/var/www/html"})),
    "pacemaker_watchdog": Setup(Example("pacemaker", own_kernels=True, variables=_WATCHDOG)),
    "drbd_watchdog": Setup(_drbd(**_WATCHDOG, pgha_fence_devices=[])),
    "pacemaker_unattended": Setup(Example("pacemaker", variables=_UNATTENDED)),
    "vote_unattended": Setup(Example("vote", release="trixie", variables=_UNATTENDED)),
    "proxies": Setup(
        Example(
            "pacemaker",
            additions=(THIRD_NODE, PROXY_PAIR),
            variables={
                **_PROXIED,
                "pgha_virtual_addresses": {"write": "{prefix}.0.100"},
                "pgha_pgpool": {"settings": {"database_redirect_preference_list": ".*:standby"}},
            },
        )
    ),
    "routed": Setup(
        Example(
            "vote",
            release="trixie",
            additions=_ROUTED,
            variables={
                **_PROXIED,
                "pgha_networks": {"public": list(_ZONE_SUBNETS.values())},
                "pgha_client_networks": list(_ZONE_SUBNETS.values()),
                "pgha_virtual_addresses": {},
                "pgha_ping_targets": [],
                "lab_routed": True,
                "lab_subnets": {**_ZONE_SUBNETS, "management": SUBNETS["management"]},
            },
        )
    ),
    "pacemaker_backups": Setup(_PACEMAKER_BACKUPS),
    "vote_backups": Setup(_VOTE_BACKUPS),
    "drbd_backups": Setup(_DRBD_BACKUPS),
    "pacemaker_major": _on_15(_PACEMAKER_BACKUPS),
    "vote_major": _on_15(_VOTE_BACKUPS, postgresql_wal_directory="/var/lib/postgresql/wal"),
    "drbd_major": _on_15(_DRBD_BACKUPS, postgresql_data_directory="/var/lib/postgresql/15/main"),
    "pacemaker_take_over": Setup(Example("pacemaker", variables=_STREAMING)),
    "keepalived_take_over": Setup(Example("keepalived", variables=_STREAMING)),
    "pacemaker_from_0_1_0": Setup(Example("pacemaker"), commit=releases.FORMAT_1),
    "pacemaker_of_0_1_0": Setup(Example("pacemaker"), commit=releases.FORMAT_1),
    "vote_from_0_1_0": Setup(Example("vote"), commit=releases.FORMAT_1),
    "extensions": Setup(Example("vote", release="trixie", additions=(BACKUPS,))),
    "twenty_edits": Setup(Example("vote", additions=(PROXIES, BACKUPS))),
    "power_cuts": Setup(Example("vote", additions=(PROXIES, BACKUPS))),
    "guides": Setup(Example("vote", release="trixie", additions=(BACKUPS, _PROXY_HOSTS))),
    "three": Setup(Example("three", release="trixie", additions=(_VIPS_AND_BACKUPS,), build="18")),
    "replicas": Setup(Example("cloud", additions=(_REPLICAS, _HAPROXY_ON_WITNESS), variables={"pgha_firewall": True})),
    "replicas_patroni": Setup(Example("patroni", additions=(_REPLICAS, _HAPROXY_ON_WITNESS))),
    "three_partitions": Setup(Example("three", additions=(_VIPS_AND_BACKUPS,))),
    "three_major": Setup(Example("three", release="trixie", additions=(_VIPS_AND_BACKUPS,), bare=True), untidy=True),
    "tutorial": Setup(Example("three", bare=True)),
    "growth": Setup(
        Example("vote", additions=(_SPARE,), variables={"pgha_firewall": True, "pgha_memory": "1GB"}),
        commit=releases.RELEASE_0_4_0,
    ),
    "zones": Setup(Example("three", additions=(_FIVE_IN_ZONES,), variables={"pgha_memory": "1GB"})),
    "sites_three": Setup(Example("three"), Example("three")),
    "self_test": Setup(Example("three", release="trixie")),
    "major_18": Setup(Example("vote", release="forky", additions=(BACKUPS,), bare=True, build="17.10"), untidy=True),
    "move_18": Setup(
        Example("pacemaker"), Example("cloud", release="forky", additions=(BACKUPS,)), NEARBY_SECONDS, untidy=True
    ),
    "own_build": _own_build("vote"),
    "own_build_pacemaker": _own_build("pacemaker"),
    "own_build_patroni": _own_build("patroni"),
    "patroni_quorum": Setup(
        Example("patroni", release="trixie", additions=(_PATRONI_THREE,), variables={"pgha_memory": "1GB"}),
        commit=releases.RELEASE_0_4_0,
    ),
}


def _placed(name: str, setup: Setup, octets: Iterator[int]) -> Setup:
    """Give each lab a name and networks of its own, so that any two set-ups can run together."""

    def at(example: Example) -> Example:
        octet = next(octets)
        return replace(example, lab=f"{name.replace('_', '')[:8]}{octet}", prefix=f"10.{octet}")

    return replace(setup, example=at(setup.example), second=setup.second and at(setup.second))


_OCTETS = iter(range(100, 256))
SETUPS = {name: _placed(name, setup, _OCTETS) for name, setup in (_JOURNEYS | _OTHERS).items()}
