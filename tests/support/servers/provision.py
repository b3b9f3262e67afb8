# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates and removes the servers of an example."""

import contextlib
import fcntl
import os
import re
import secrets
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import yaml

from .. import builds
from ..operations.playbooks import PROJECT, Playbooks
from .cluster import Cluster
from .examples import OWN_PREFIX, PAIR, Example, hosts_in
from .lab import ROOT
from .users import add_sudo_user

LOCK = Path("/run/lock/pgha-lab.lock")
MACHINE = {"lab_kind": "machine", "lab_disks": [{"name": "data", "megabytes": 4096}]}
PACKAGES = (
    "bubblewrap corosync corosync-qdevice corosync-qnetd crmsh etcd-client etcd-server haproxy keepalived "
    "libxml2-utils pacemaker pacemaker-cli-utils patroni pgbackrest pgbouncer pgpool2 prometheus-node-exporter "
    "prometheus-postgres-exporter psmisc python3-cryptography python3-etcd python3-psycopg2 resource-agents sudo"
)
PREINSTALLED = {
    "bookworm": f"{PACKAGES} postgresql-15 postgresql-15-cron fence-agents ipmitool "
    "default-jre-headless libzookeeper-java python3-kazoo",
    "trixie": f"{PACKAGES} postgresql-17 postgresql-17-cron fence-agents-ipmilan",
}
"""What is in the image of each Debian release. A deploy installs whatever else it needs."""


class _LabPlaybook(Playbooks):
    def reference(self, playbook: str) -> str:
        return str(PROJECT / "tests" / f"{playbook}.yml")


def _hardware(cluster: Cluster, further: Sequence[Path]) -> dict[str, dict[str, Any]]:
    """Return what only the lab needs to know about each host. The lab finds a node's BMC in its fence devices."""
    members = hosts_in(cluster.inventory, further)
    subnet = f"{cluster.prefix}.{2 if 'management' in cluster.settings['pgha_networks'] else 0}"
    hosts: dict[str, dict[str, Any]] = {host: {} for host, _group in members}
    for number, (host, variables) in enumerate(hosts.items(), 201):
        is_node = (host, "pgha_database") in members
        if not (is_node and cluster.fenced):
            variables["lab_bmc_address"] = f"{subnet}.{number}"
        if is_node and cluster.example.has_machines:
            variables.update(MACHINE)
    return hosts


def run_lab(
    cluster: Cluster, state: str = "present", *, further: Sequence[Path] = (), drop: Sequence[str] = ()
) -> None:
    """Create or remove the servers.

    :param further: inventory files with more hosts.
    :param drop: hosts to destroy. One that is still in the inventory is replaced by a new machine.
    """
    hardware = cluster.work / "lab.yml"
    hardware.write_text(yaml.safe_dump({"all": {"hosts": _hardware(cluster, further)}}), encoding="utf-8")
    variables = {
        **{name: value for name, value in cluster.example.extra_variables().items() if name.startswith("lab_")},
        "pgha_networks": cluster.settings["pgha_networks"],
        "lab_name": cluster.name,
        "lab_release": cluster.release,
        "lab_state": state,
        "lab_drop": list(drop),
        "lab_preinstalled": [] if cluster.example.bare else PREINSTALLED.get(cluster.release, "").split(),
    }
    # apt and the image cache take one user at a time.
    with LOCK.open("w", encoding="utf-8") as lock:
        if state == "present":
            fcntl.flock(lock, fcntl.LOCK_EX)
        # The inventory comes later, so an addition can describe other hardware.
        _LabPlaybook(hardware, variables, cluster.inventory, *further).must("lab")


def fill_in_secrets(cluster: Cluster, bmc_password: str) -> None:
    """Give each ``vault_*`` variable of the inventory its value."""
    values = {f"vault_fence_{node}_password": bmc_password for node in (*PAIR, "db3")}
    values |= {"vault_bmc_password": bmc_password, "vault_shop_password": cluster.password}
    for path in (cluster.inventory / "group_vars").glob("*.yml"):
        text = path.read_text(encoding="utf-8")
        filled = re.sub(r"(?m)^(vault_\w+): .*$", lambda found: f'{found[1]}: "{values.pop(found[1])}"', text)
        path.write_text(filled, encoding="utf-8")
    # Those that only the application or an added host uses.
    cluster.declare("vault", values)


def _keep_logs(cluster: Cluster) -> None:
    """Save what is needed to investigate a failure once the lab is gone."""
    logs = "journalctl --no-pager -o short-precise; tail -n 5000 /var/log/postgresql/*.log"
    for server in cluster.lab:
        (cluster.work / f"{server.name}.log").write_text(server.ssh(logs, timeout=10).stdout, encoding="utf-8")


@contextlib.contextmanager
def on_a_lab(example: Example) -> Iterator[Cluster]:
    """Provide empty servers and the edited inventory. With PGHA_KEEP_LAB=1 the lab is not removed afterwards."""
    work = PROJECT / "build" / "labs" / f"{example.lab}-{time.time_ns()}"
    work.mkdir(parents=True, mode=0o700)
    cluster = Cluster(example, work)
    # The lab creates the BMCs' password, but already reads the fence devices.
    fill_in_secrets(cluster, secrets.token_hex(8))
    if (ROOT / example.lab).exists():
        run_lab(cluster, "absent")
    with contextlib.ExitStack() as cleanup:
        if not os.environ.get("PGHA_KEEP_LAB"):
            cleanup.callback(run_lab, cluster, "absent")
        run_lab(cluster)
        cleanup.callback(_keep_logs, cluster)
        for server in cluster.servers() if example.disks else ():
            server.add_disks(*example.disks)
        for server in cluster.servers() if example.build else ():
            server.install_build(builds.prefix(example.build), OWN_PREFIX)
        if example.inventory in {"cloud", "three"}:
            for server in cluster.lab:
                add_sudo_user(server)
        fill_in_secrets(cluster, (cluster.lab.directory / "bmc_password").read_text(encoding="utf-8").strip())
        yield cluster
