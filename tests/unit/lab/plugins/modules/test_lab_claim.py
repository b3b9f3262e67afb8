# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module lab_claim: reserving a lab, and refusing before anything is created."""

import ipaddress
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.gateway import Host
from ansible_collections.pgha.cluster.tests.lab.plugins.modules import lab_claim
from ansible_collections.pgha.cluster.tests.support.fakes.labs import lab_options, server
from ansible_collections.pgha.cluster.tests.support.fakes.modules import module_with


class FakeHost(Host):
    """A host that can run a lab, unless a test overrides a value."""

    def __init__(self, **changes: Any) -> None:
        self.values: dict[str, Any] = {"root": True, "routes": [], "podman": {}, "namespaces": True, "free": 9999}
        self.values["taps"] = True
        self.values |= changes

    def is_root(self) -> bool:
        return bool(self.values["root"])

    def routes(self) -> list[ipaddress.IPv4Network]:
        return list(self.values["routes"])

    def podman_networks(self) -> dict[str, list[ipaddress.IPv4Network]]:
        return dict(self.values["podman"])

    def has_namespaces(self) -> bool:
        return bool(self.values["namespaces"])

    def has_tap_devices(self) -> bool:
        return bool(self.values["taps"])

    def free_mebibytes(self, directory: str) -> int:
        return int(self.values["free"])


def claim(root: Path, host: Host | None = None, check_mode: bool = False, **changes: Any) -> dict[str, Any]:
    """Run the module's logic."""
    params = {"name": "demo", "root": str(root), "space": 4096, "drop": [], **lab_options(), **changes}
    return lab_claim.claim(module_with(check_mode, **params), host or FakeHost())


def test_check_mode_and_idempotence(tmp_path: Path) -> None:
    assert claim(tmp_path, check_mode=True)["changed"] is True
    assert list(tmp_path.iterdir()) == []
    assert claim(tmp_path)["changed"] is True
    assert claim(tmp_path, check_mode=True)["changed"] is False
    assert claim(tmp_path)["changed"] is False


@pytest.mark.parametrize(
    ("host", "message"),
    [
        (FakeHost(root=False), "only root"),
        (FakeHost(namespaces=False), "no network namespaces"),
        (FakeHost(free=100), "100 MiB are free"),
        (FakeHost(routes=[ipaddress.IPv4Network("10.78.1.0/24")]), "a route to 10.78.1.0/24"),
        (FakeHost(podman={"podman": [ipaddress.IPv4Network("10.78.0.0/16")]}), "podman's network podman"),
    ],
)
def test_an_unsuitable_host_is_left_unchanged(tmp_path: Path, host: Host, message: str) -> None:
    with pytest.raises(PghaError, match=message):
        claim(tmp_path, host)
    assert list(tmp_path.iterdir()) == []


def test_invalid_settings_are_refused_before_anything_is_created(tmp_path: Path) -> None:
    with pytest.raises(PghaError, match="lab_name"):
        claim(tmp_path, name="../etc")
    assert list(tmp_path.iterdir()) == []


def test_an_existing_lab_tolerates_its_own_routes_and_a_full_disk(tmp_path: Path) -> None:
    claim(tmp_path)
    host = FakeHost(routes=[ipaddress.IPv4Network("10.78.1.0/24")], free=0)
    assert claim(tmp_path, host)["changed"] is False


def test_subnets_of_another_lab_are_refused_with_its_name(tmp_path: Path) -> None:
    claim(tmp_path)
    with pytest.raises(PghaError, match="belongs to the lab demo"):
        claim(tmp_path, name="second")
    assert claim(tmp_path, name="second", **lab_options("10.79"))["changed"] is True


def test_an_overlapping_route_is_refused_with_advice(tmp_path: Path) -> None:
    """For example the route of a corporate VPN."""
    with pytest.raises(PghaError, match=r"a route to 10\.0\.0\.0/8") as refused:
        claim(tmp_path, FakeHost(routes=[ipaddress.IPv4Network("10.0.0.0/8")]))
    assert "lab_prefix=172.28" in str(refused.value.next_step)


MACHINE = {"kind": "machine", "disks": [{"name": "data", "megabytes": 256, "shared": False}]}


def test_a_host_without_tap_devices_runs_only_containers(tmp_path: Path) -> None:
    with pytest.raises(PghaError, match="no /dev/net/tun"):
        claim(tmp_path, FakeHost(taps=False), servers=[server("n1", 11) | MACHINE])
    assert claim(tmp_path, FakeHost(taps=False))["changed"] is True


def test_a_lab_with_machines_is_idempotent_and_keeps_its_hardware(tmp_path: Path) -> None:
    machines: dict[str, Any] = {"servers": [server("n1", 11) | MACHINE]}
    assert claim(tmp_path, check_mode=True, **machines)["changed"] is True
    assert claim(tmp_path, **machines)["changed"] is True
    assert claim(tmp_path, check_mode=True, **machines)["changed"] is False
    assert claim(tmp_path, **machines)["changed"] is False
    with pytest.raises(PghaError, match="differ in addresses, kind, memory or disks"):
        claim(tmp_path, servers=[server("n1", 11)])


def test_an_existing_lab_with_other_settings_is_not_touched(tmp_path: Path) -> None:
    claim(tmp_path)
    before = (tmp_path / "demo/lab.json").read_text()
    with pytest.raises(PghaError, match="exists with other settings: its release is bookworm, not trixie"):
        claim(tmp_path, release="trixie")
    assert (tmp_path / "demo/lab.json").read_text() == before


def test_a_broken_claim_is_reported(tmp_path: Path) -> None:
    claim(tmp_path)
    (tmp_path / "demo/lab.json").write_text("{}")
    with pytest.raises(PghaError, match=r"Invalid lab claim file.*lab\.json"):
        claim(tmp_path)


def test_servers_may_be_added_but_removed_only_by_name(tmp_path: Path) -> None:
    claim(tmp_path)
    larger = [*lab_options()["servers"], server("n3", 13)]
    assert claim(tmp_path, check_mode=True, servers=larger)["changed"] is True
    assert claim(tmp_path, servers=larger)["changed"] is True
    assert claim(tmp_path, servers=larger)["changed"] is False
    with pytest.raises(PghaError, match="it also has n3"):
        claim(tmp_path)
    assert "n3" in (tmp_path / "demo/lab.json").read_text()
    assert claim(tmp_path, drop=["n3"])["changed"] is True
    assert "n3" not in (tmp_path / "demo/lab.json").read_text()
    assert claim(tmp_path, drop=["n3"])["changed"] is False
