# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shipped example inventory, edited as a user would: the addresses, the secrets, and what they add."""

import json
import re
import shutil
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from .. import guides
from ..operations.playbooks import PROJECT

NETWORKS = ("public", "replication", "management")
"""In the order of the third octet of a lab's addresses."""
DOCUMENTATION_SUBNETS = re.compile(r"192\.0\.2\.|198\.51\.100\.|203\.0\.113\.")
PAIR = ("db1", "db2")
OWN_PREFIX = "/opt/pgsql"

BACKUPS = guides.example("guides/backups.md", "vote1")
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


def fence_device(name: str, hundred: int = 1, **options: Any) -> dict[str, Any]:
    """Return a fence device that applies to each node. The examples' BMCs are 100 addresses above their nodes."""
    address = f"{{{{ ansible_host[:-2] }}}}{hundred}{{{{ ansible_host[-2:] }}}}"
    return {
        "name": name,
        "agent": "fence_ipmilan",
        "options": {"ip": address, "username": "fencing", "lanplus": 1, "cipher": 3, "privlvl": "operator", **options},
        "secrets": {"password": "{{ vault_fence_db1_password }}"},
    }


@dataclass(frozen=True)
class Example:
    """What to build. In ``additions`` and ``variables``, ``{prefix}`` stands for the prefix.

    :ivar inventory: the name after ``inventories/example_``.
    :ivar lab: the lab's name, of at most 11 characters.
    :ivar prefix: the first two octets of its networks. Both are unique, so that any two labs can run together.
    :ivar additions: further inventory files.
    :ivar renamed: other names for its hosts.
    :ivar tree: the source tree that has the example.
    :ivar disks: the directories of the nodes that get a file system of their own, for disk faults.
    :ivar own_kernels: the nodes are machines, as they always are with DRBD.
    :ivar variables: those that override the example's.
    :ivar storage: ``shared`` or ``san``, if the nodes of the stack drbd share a disk.
    :ivar bare: the servers have none of the cluster's packages yet.
    :ivar build: the version of a PostgreSQL that the nodes have in ``OWN_PREFIX``.
    """

    inventory: str
    lab: str = "example"
    prefix: str = "10.90"
    release: str = "bookworm"
    additions: tuple[str, ...] = ()
    renamed: Mapping[str, str] = field(default_factory=dict)
    tree: Path = field(default=PROJECT)
    disks: tuple[str, ...] = ()
    own_kernels: bool = False
    variables: Mapping[str, Any] = field(default_factory=dict)
    storage: str = ""
    bare: bool = False
    build: str = ""

    @property
    def has_machines(self) -> bool:
        """Whether the nodes have their own kernels, under which everything takes about twice as long."""
        return self.own_kernels or self.inventory == "drbd"

    def filled(self, text: str) -> str:
        """Return a text with the prefix in it."""
        return text.replace("{prefix}", self.prefix)

    def extra_variables(self) -> dict[str, Any]:
        """Return the variables with the prefix in them."""
        return dict(json.loads(self.filled(json.dumps(self.variables))))

    def write(self, inventory: Path) -> None:
        """Write the edited copy."""
        shutil.copytree(self.tree / "inventories" / f"example_{self.inventory}", inventory)
        texts = {path: path.read_text(encoding="utf-8") for path in inventory.rglob("*.yml")}
        for path, text in readdressed(texts, self.prefix).items():
            path.write_text(re.sub(r"\w+", lambda word: self.renamed.get(word[0], word[0]), text), encoding="utf-8")
        for number, text in enumerate(self.additions):
            (inventory / f"more_{number}.yml").write_text(self.filled(text), encoding="utf-8")
        if self.build:
            variables = {"postgresql_prefix": OWN_PREFIX, "postgresql_version": int(self.build.partition(".")[0])}
            (inventory / "vars_build.yml").write_text(yaml.safe_dump({"all": {"vars": variables}}), encoding="utf-8")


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


def _load(path: Path) -> dict[str, Any]:
    return dict(yaml.safe_load(path.read_text(encoding="utf-8")))


def hosts_in(inventory: Path, further: Iterable[Path] = ()) -> list[tuple[str, str]]:
    """Return each host with each of its groups."""
    files = [*sorted(inventory.glob("*.yml")), *further]
    return list(dict.fromkeys(member for path in files for member in _members({"children": _load(path)})))


def variables_in(inventory: Path) -> dict[str, Any]:
    """Return the variables that are set for all hosts."""
    found: dict[str, Any] = {}
    for path in sorted(inventory.glob("*.yml")):
        found |= _load(path).get("all", {}).get("vars", {})
    return found | _load(inventory / "group_vars" / "all.yml")
