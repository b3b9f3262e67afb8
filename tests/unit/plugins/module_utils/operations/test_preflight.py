# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdicts of the preflight."""

import time
from dataclasses import asdict

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.ports import Port
from ansible_collections.pgha.cluster.plugins.module_utils.operations import preflight

PORT = asdict(Port("n1", "PostgreSQL", 5432))
DEBIAN = {"os_family": "Debian", "distribution": "Debian", "distribution_major_version": "12"}
DEVICE = {"name": "bmc", "server": "n2", "agent": "fence_ipmilan"}


def obstacles(facts=None, clock=0, other=None, exposed=(), **probes):
    def host(facts, probes, clock):
        found = {"started": now + clock, "ended": now + clock, "blocked": [], "fencing": [], **probes}
        gathered = {"ansible_facts": {f"ansible_{key}": value for key, value in (DEBIAN | facts).items()}}
        return {"__pgha_gathered": gathered, "__pgha_probes": {"host": found}, "__pgha_probed_at": now}

    now = time.time()
    hosts = {"n1": host(facts or {}, probes, clock), "n2": host({}, other or {}, 0)}
    return preflight.report(hosts, list(hosts), list(hosts), [Port(**PORT)], exposed)["obstacles"]


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        ({}, []),
        ({"facts": {"python": {"version_info": [3, 10, 12]}}}, ["python"]),
        ({"facts": {"os_family": "RedHat"}}, ["platform"]),
        ({"facts": {"distribution_major_version": "13"}}, ["platform"]),
        ({"clock": 60}, ["clock"]),
        ({"clock": -60}, ["clock"]),
        ({"free_bytes": {"/srv": preflight.MIN_FREE_BYTES - 1}}, ["space"]),
        ({"closed_parents": {"/data/pg": "/data"}}, ["permissions"]),
        ({"listeners": {"5432/tcp": "docker.service"}}, ["port"]),
        ({"listeners": {"5432/tcp": "postgresql@15-main.service", "22/tcp": "ssh.service"}}, []),
        ({"taken_vips": ["10.0.0.100"]}, ["vip"]),
        ({"taken_vips": ["10.0.0.100"], "other": {"own_vips": ["10.0.0.100"]}}, []),
        ({"exposed": ["10.0.0.0/24"]}, ["unencrypted_drbd"]),
        ({"exposed": ["10.0.0.0/24"], "other": {"drbd": ["10.0.0.11", "10.0.0.12"]}}, []),
        ({"exposed": ["10.0.0.0/24"], "drbd": ["10.0.1.11", "fd00::1"]}, ["unencrypted_drbd"]),
        ({"fencing": [DEVICE]}, []),
        ({"fencing": [{**DEVICE, "power": "off"}]}, ["fencing"]),
        ({"root": False, "blocked": [PORT]}, ["root", "firewall"]),
    ],
)
def test_every_obstacle_is_reported(found, expected):
    assert obstacles(**found) == expected
