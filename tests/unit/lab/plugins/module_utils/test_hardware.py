# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers with their own kernel: validation and container options."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.files import directories
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.hardware import MIN_MEMORY
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.plan import (
    ServerTemplate,
    create_argv,
    lab_problems,
)
from ansible_collections.pgha.cluster.tests.support.fakes.labs import server, some_lab

DATA = {"name": "data", "megabytes": 256}
SHARED = {"name": "all", "megabytes": 64, "shared": True}


def machine(name: str = "n1", number: int = 11, **changes: Any) -> dict[str, Any]:
    """Return a machine as the filter lab_servers does."""
    return server(name, number) | {"kind": "machine", "memory": 1024, "disks": [DATA]} | changes


@pytest.mark.parametrize(
    ("servers", "problem"),
    [
        ([machine(kind="vm")], "lab_kind 'vm' of n1: use one of container, machine"),
        ([machine(kind="container")], "n1 has disks, which only a machine can have"),
        ([machine(memory=MIN_MEMORY - 1)], "n1 has 511 MiB of memory, a machine needs 512"),
        ([machine(disks=[DATA, DATA])], "n1 has two disks named data"),
        ([machine(disks=[DATA | {"name": "a,b"}])], "'a,b' of n1 is not a valid disk name"),
        ([machine(disks=[DATA | {"megabytes": 0}])], "the disk data of n1 has an invalid size of 0 MiB"),
        ([machine(disks=[DATA | {"name": f"d{number}"} for number in range(8)])], "n1 has 8 disks"),
        (
            [machine(disks=[SHARED]), machine("n2", 12, disks=[SHARED | {"megabytes": 65}])],
            "the shared disk all has two sizes",
        ),
    ],
)
def test_invalid_hardware_is_reported(servers: list[dict[str, Any]], problem: str) -> None:
    assert [text for text in lab_problems(some_lab(servers=servers)) if problem in text]


def argv_of(**changes: Any) -> tuple[str, ...]:
    """Return the command that creates one machine."""
    lab = some_lab(servers=[machine(**changes)])
    return create_argv(lab, lab.servers[0], ServerTemplate("image", "crun", 1024, "disk"))


def test_only_a_shared_disk_is_stored_in_the_lab_directory() -> None:
    assert not [word for word in argv_of() if word.endswith(":/lab/shared")]
    assert ("disks", 0o700) in directories(some_lab(servers=[machine(disks=[SHARED])]))
    assert ("disks", 0o700) not in directories(some_lab(servers=[machine()]))
