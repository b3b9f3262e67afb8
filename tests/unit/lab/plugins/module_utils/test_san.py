# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""iSCSI disks: validation, the target and initiator scripts, and the device path in the inventory."""

import itertools
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils import san
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.model import Lab, lab_of
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.plan import (
    ServerTemplate,
    create_argv,
    lab_problems,
)
from ansible_collections.pgha.cluster.tests.support.fakes.labs import server, some_lab

INVENTORY = Path(__file__).parents[5] / "inventories" / "lab_san" / "hosts.yml"
SERVED = {"name": "data", "server": "s1"}


def machine(name: str, number: int, *disks: dict[str, Any]) -> dict[str, Any]:
    return server(name, number) | {"kind": "machine", "memory": 512, "disks": list(disks)}


def lab(served: dict[str, Any] | None = None, **changes: Any) -> Lab:
    """Return two servers that import a disk from a third; ``changes`` apply to the third."""
    storage = machine("s1", 18, {"name": "data", "megabytes": 256}) | changes
    one = machine("n1", 11, served or SERVED)
    return some_lab(servers=[one, machine("n2", 12, SERVED), storage, server("v1", 19)])


def test_an_iscsi_disk_is_valid() -> None:
    assert lab_problems(lab()) == []
    assert lab_of(lab().as_claim()) == lab()


@pytest.mark.parametrize(
    ("wrong", "problem"),
    [
        (lab({**SERVED, "megabytes": 256}), "the disk data of n1 is served by s1: set shared and megabytes there"),
        (lab({**SERVED, "shared": True}), "set shared and megabytes there"),
        (lab({**SERVED, "server": "s2"}), "the disk data of n1 is served by s2, which is not a machine of the lab"),
        (lab({**SERVED, "server": "v1"}), "the disk data of n1 is served by v1, which is not a machine of the lab"),
        (
            lab({**SERVED, "name": "other"}),
            "the disk other of n1 is served by s1, which has no unshared local disk other",
        ),
        (lab({**SERVED, "name": "thirteen-long"}), "its name may have at most 12 characters"),
        (lab(addresses={"public": "10.78.0.18"}), "s1 has no address in the network replication"),
        (lab(disks=[{"name": "data", "megabytes": 1, "shared": True}]), "s1, which has no unshared local disk data"),
    ],
)
def test_an_invalid_iscsi_disk_is_reported(wrong: Lab, problem: str) -> None:
    assert [text for text in lab_problems(wrong) if problem in text], lab_problems(wrong)


def test_the_disk_is_exported_only_to_its_initiators() -> None:
    one, _two, storage, witness = lab().servers
    commands = san.files(lab(), storage)["san"]
    assert "udev_path=/dev/disk/by-id/lab-data" in commands
    assert [name in commands for name in ("acls/iqn.2026-01.internal.pgha:n1/", ":n2/", ":v1/")] == [True, True, False]
    # An earlier login would be refused, and the next one would register under another name.
    assert commands.splitlines()[-1].endswith("/np/10.78.1.18:3260")
    assert san.files(lab(), witness) == {}
    initiator = san.files(lab(), one)
    assert initiator["initiatorname"] == "InitiatorName=iqn.2026-01.internal.pgha:n1\n"
    assert "--targetname iqn.2026-01.internal.pgha:data --portal 10.78.1.18:3260,1 --login" in initiator["san"]
    assert san.device("data") in initiator["san"]


def test_an_iscsi_disk_is_not_a_local_disk() -> None:
    argv = create_argv(lab(), lab().servers[0], ServerTemplate("image", "crun", 1024, "disk"))
    assert "--disk" not in argv
    volumes = [word for before, word in itertools.pairwise(argv) if before == "--volume"]
    assert "/var/lib/pgha-lab/demo/n1/san:/lab/guest/san:ro" in volumes
    assert any(word.endswith("/lab/guest/root/etc/iscsi/initiatorname.iscsi:ro") for word in volumes)


def test_the_inventory_uses_the_device_path_of_the_serial_number() -> None:
    hosts = yaml.safe_load(INVENTORY.read_text(encoding="utf-8"))["all"]["children"]["pgha_database"]["hosts"]
    assert {host["pgha_disk"] for host in hosts.values()} == {san.device("data")}
    assert len(san.device("data").rpartition("-")[2]) == len(san.device("a-longer-one").rpartition("-")[2]) == 33
