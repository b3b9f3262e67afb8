# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shipped example inventory on a lab of its own, edited as a user would: the addresses and the secrets."""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import secrets
import shutil
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import yaml

from ..clients.traffic import Traffic
from ..operations.playbooks import PROJECT, Playbooks
from .cluster import Cluster
from .lab import ROOT
from .stacks import STACKS
from .users import add_sudo_user

NETWORKS = ("public", "replication", "management")
"""In the order of the third octet of a lab's addresses."""
DOCUMENTATION_SUBNETS = re.compile(r"192\.0\.2\.|198\.51\.100\.|203\.0\.113\.")
SHOP = "shop"
"""The application's database and its owner, as in example_minimal."""
REDUNDANT_SECONDS = 300
LOCK = Path("/run/lock/pgha-lab.lock")
MACHINE = {"lab_kind": "machine", "lab_disks": [{"name": "data", "megabytes": 4096}]}

BACKUPS = """
all:
  vars:
    pgha_backup: {repository: host, encrypt: true}
pgha_backup:
  hosts:
    vote1:
"""
"""An addition to an example: the witness holds the backup repository."""
PROXIES = """
all:
  vars: {pgha_haproxy: true, pgha_pgbouncer: true, pgha_pgpool: true}
pgha_proxy:
  hosts:
    proxy1:
      ansible_host: {prefix}.2.21
      pgha_addresses: {public: {prefix}.0.21, management: {prefix}.2.21}
"""
"""An addition to an example: a host with every proxy."""
PROXY_PAIR = """
all:
  vars: {pgha_haproxy: true, pgha_pgbouncer: true, pgha_proxy_vip: {prefix}.0.120}
pgha_proxy:
  hosts:
    proxy1: {ansible_host: {prefix}.2.21, pgha_addresses: {public: {prefix}.0.21, management: {prefix}.2.21}}
    proxy2: {ansible_host: {prefix}.2.22, pgha_addresses: {public: {prefix}.0.22, management: {prefix}.2.22}}
"""
"""An addition to an example: two proxy hosts that share a VIP."""
THIRD_NODE = """
pgha_database:
  hosts:
    db3:
      ansible_host: {prefix}.2.13
      pgha_addresses: {public: {prefix}.0.13, replication: {prefix}.1.13, management: {prefix}.2.13}
      pgha_fence_devices:
        - name: fence-db3
          agent: fence_ipmilan
          options: {ip: {prefix}.2.113, username: fencing, lanplus: 1}
          secrets: {password: "{{ vault_fence_db3_password }}"}
"""
"""An addition to example_pacemaker."""

COMPANY_NAMES = {"db1": "DB1.example.com", "db2": "DB2.example.com"}


@dataclass(frozen=True)
class Example:
    """What to build.

    :ivar inventory: the name after ``inventories/example_``.
    :ivar lab: the lab's name, of at most 11 characters.
    :ivar prefix: the first two octets of its networks. Both are unique, so that any two labs can run together.
    :ivar additions: further inventory files, in which ``{prefix}`` stands for the prefix.
    :ivar renamed: other names for its hosts.
    :ivar tree: the source tree that has the example.
    :ivar disks: the directories of the nodes that get a file system of their own, for disk faults.
    :ivar own_kernels: the nodes are machines, as they always are with DRBD.
    """

    inventory: str
    lab: str
    prefix: str
    release: str = "bookworm"
    additions: tuple[str, ...] = ()
    renamed: Mapping[str, str] = field(default_factory=dict)
    tree: Path = field(default=PROJECT)
    disks: tuple[str, ...] = ()
    own_kernels: bool = False


def readdressed(texts: Mapping[Path, str], prefix: str) -> dict[Path, str]:
    """Return the files of an example with a lab's subnets in place of the documentation's."""
    subnets = re.findall(rf"({'|'.join(NETWORKS)}): (\d+\.\d+\.\d+\.)0/24", "\n".join(texts.values()))
    ours = {subnet: f"{prefix}.{NETWORKS.index(network)}." for network, subnet in subnets}
    edited = {}
    for path, text in texts.items():
        # The disks' names are addresses too, and the examples say to use cipher suite 3 on a BMC that lacks 17.
        local = re.sub(r"/dev/disk/by-id/nvme\S+", "/dev/disk/by-id/lab-data", text).replace("cipher: 17", "cipher: 3")
        edited[path] = DOCUMENTATION_SUBNETS.sub(lambda found: ours[found[0]], local)
    return edited


def _members(group: Mapping[str, Any] | None, name: str = "all") -> Iterator[tuple[str, str]]:
    """Yield each host of an inventory file with its group."""
    yield from ((host, name) for host in (group or {}).get("hosts") or {})
    for child, content in ((group or {}).get("children") or {}).items():
        yield from _members(content, child)


class ExampleCluster(Cluster):
    """The cluster of an example inventory. No test repairs it: after a fault it must heal by itself.

    :ivar inventory: the edited copy of the example.
    :ivar vips: its VIPs by kind.
    :ivar fenced: its nodes have fence devices.
    """

    client_database = SHOP

    def __init__(self, example: Example, work: Path) -> None:
        self.inventory = work / "inventory"
        self._own_kernels = example.own_kernels
        self._original = {name: original for original, name in example.renamed.items()}
        source = example.tree / "inventories" / f"example_{example.inventory}"
        shutil.copytree(source, self.inventory)
        texts = {path: path.read_text(encoding="utf-8") for path in self.inventory.rglob("*.yml")}
        for path, text in readdressed(texts, example.prefix).items():
            named = re.sub(r"\w+", lambda word: example.renamed.get(word[0], word[0]), text)
            path.write_text(named, encoding="utf-8")
        for number, text in enumerate(example.additions):
            (self.inventory / f"more_{number}.yml").write_text(text.replace("{prefix}", example.prefix), "utf-8")

        files = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in sorted(self.inventory.glob("*.yml"))]
        self.hosts = [member for file in files for member in _members({"children": file})]
        shared = yaml.safe_load((self.inventory / "group_vars" / "all.yml").read_text(encoding="utf-8"))
        settings = {**files[0]["all"].get("vars", {}), **shared}
        super().__init__(example.lab, example.prefix, example.release, work, stack=STACKS[settings["pgha_stack"]])
        self.cluster_name: str = settings["pgha_cluster_name"]
        self.vips: Mapping[str, str] = settings.get("pgha_virtual_addresses", {})
        self.fenced = "pgha_fence_devices" in (self.inventory / "hosts.yml").read_text(encoding="utf-8")
        self._bmc_subnet = f"{self.prefix}.{2 if 'management' in settings['pgha_networks'] else 0}"
        self.database = tuple(host for host, group in self.hosts if group == "pgha_database")
        self.playbooks = Playbooks(self.inventory, {"ansible_ssh_common_args": self.ssh_options})

    @property
    def write(self) -> str:
        """The write VIP; empty if the example has none."""
        return self.vips.get("write", "")

    @property
    def read(self) -> str:
        """The read VIP; empty if the example has none."""
        return self.vips.get("read", "")

    @property
    def replication(self) -> str:
        """The replication VIP; empty if the example has none."""
        return self.vips.get("replication", "")

    @property
    def ssh_options(self) -> str:
        """The key and the known hosts, which a user has in ``~/.ssh``."""
        directory = ROOT / self.name
        key, known = directory / "ssh" / "id_ed25519", directory / "known_hosts"
        return f"-o IdentityFile={key} -o IdentitiesOnly=yes -o UserKnownHostsFile={known}"

    def declare(self, name: str, variables: Mapping[str, Any]) -> None:
        """Add variables for all hosts to the inventory, in a file of this name."""
        text = yaml.safe_dump({"all": {"vars": dict(variables)}})
        (self.inventory / f"vars_{name}.yml").write_text(text, encoding="utf-8")

    def run_lab(self, state: str) -> None:
        """Create or remove the servers. What only the lab needs to know stays out of the inventory."""
        hosts: dict[str, dict[str, Any]] = {host: {} for host, _group in self.hosts}
        for number, host in enumerate(hosts, 201):
            if host not in self.database or not self.fenced:
                hosts[host]["lab_bmc_address"] = f"{self._bmc_subnet}.{number}"
            if host in self.database and (self._own_kernels or self.stack.name == "drbd"):
                hosts[host] |= MACHINE
        hardware = self.work / "lab.yml"
        hardware.write_text(yaml.safe_dump({"all": {"hosts": hosts}}), encoding="utf-8")
        variables = {"lab_name": self.name, "lab_release": self.release, "lab_state": state}
        # apt and the image cache take one user at a time.
        with LOCK.open("w", encoding="utf-8") as lock:
            if state == "present":
                fcntl.flock(lock, fcntl.LOCK_EX)
            Playbooks(self.inventory, variables, hardware).must("lab")

    def fill_in_secrets(self, bmc_password: str) -> None:
        """Give each ``vault_*`` variable of the inventory its value."""
        values = {f"vault_fence_{self._original.get(node, node)}_password": bmc_password for node in self.database}
        values |= {"vault_bmc_password": bmc_password, "vault_shop_password": self.password}
        for path in (self.inventory / "group_vars").glob("*.yml"):
            text = path.read_text(encoding="utf-8")
            filled = re.sub(r"(?m)^(vault_\w+): .*$", lambda found: f'{found[1]}: "{values.pop(found[1])}"', text)
            path.write_text(filled, encoding="utf-8")
        # Those that only the application or an added host uses.
        self.declare("vault", values)

    def recover(self) -> list[str]:
        """Wait until the cluster has healed without any playbook."""
        for server in self.lab:
            server.wait_booted()
        self.wait_healthy(REDUNDANT_SECONDS)
        return []

    def traffic(self, name: str) -> Traffic:
        """Return the writer, reader and observers, in the application's database."""
        traffic = super().traffic(name)
        traffic.place = replace(traffic.place, database=SHOP, user=SHOP)
        # The application provides the load, and a step may last as long as a playbook.
        traffic.interval, traffic.seconds = 0.05, 3600
        return traffic


def _keep_logs(cluster: ExampleCluster) -> None:
    """Save what is needed to investigate a failure once the lab is gone."""
    logs = "journalctl --no-pager -o short-precise; tail -n 5000 /var/log/postgresql/*.log"
    for server in cluster.lab:
        (cluster.work / f"{server.name}.log").write_text(server.ssh(logs, timeout=10).stdout, encoding="utf-8")


@contextlib.contextmanager
def on_a_lab(example: Example) -> Iterator[ExampleCluster]:
    """Provide empty servers and the edited inventory. With PGHA_KEEP_LAB=1 the lab is not removed afterwards."""
    work = PROJECT / "build" / "labs" / f"{example.lab}-{time.time_ns()}"
    work.mkdir(parents=True, mode=0o700)
    cluster = ExampleCluster(example, work)
    # The lab creates the BMCs' password, but already reads the fence devices.
    cluster.fill_in_secrets(secrets.token_hex(8))
    if (ROOT / example.lab).exists():
        cluster.run_lab("absent")
    with contextlib.ExitStack() as cleanup:
        if not os.environ.get("PGHA_KEEP_LAB"):
            cleanup.callback(cluster.run_lab, "absent")
        cluster.run_lab("present")
        cleanup.callback(_keep_logs, cluster)
        for server in cluster.servers() if example.disks else ():
            server.add_disks(*example.disks)
        if example.inventory == "cloud":
            for server in cluster.lab:
                add_sudo_user(server)
        cluster.fill_in_secrets((cluster.lab.directory / "bmc_password").read_text(encoding="utf-8").strip())
        yield cluster
