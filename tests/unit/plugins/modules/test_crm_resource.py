# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""crm_resource: cleanup, move, and waiting for a promotion."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.modules import crm_resource
from ansible_collections.pgha.cluster.tests.support.fakes.modules import module_with
from ansible_collections.pgha.cluster.tests.support.fakes.pacemaker import VERSIONS, FakePacemaker, fixture

pytestmark = pytest.mark.parametrize("version", VERSIONS)


class Recovering(FakePacemaker):
    """A cluster whose failure is gone after a cleanup, unless its cause persists."""

    def __init__(self, version: str, *, persistent: bool = False) -> None:
        super().__init__(fixture(version, "cib-failed.xml"), fixture(version, "crm_mon-failed.xml"))
        self.healthy = fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml")
        self.persistent = persistent

    def __call__(self, argv: Any, **rest: Any) -> Any:
        if argv[0] == "crm_resource" and not self.persistent:
            self.cib, self.monitor = self.healthy
        return super().__call__(argv, **rest)


def _run(cluster: FakePacemaker, *, check_mode: bool = False, **params: Any) -> dict[str, Any]:
    defaults = {"name": None, "node": None, "wait": 5}
    return crm_resource.work(module_with(check_mode, **{**defaults, **params}), Gateway(cluster))


def test_check_mode_change_and_idempotence(version: str) -> None:
    cluster = Recovering(version)
    predicted = _run(cluster, check_mode=True, name="pair")
    assert predicted["changed"] and [f["resource"] for f in predicted["failures"]] == ["ga"]
    assert cluster.ran("crm_resource") == []
    assert _run(cluster, name="pair") == predicted
    assert cluster.ran("crm_resource") == [["crm_resource", "--cleanup", "--resource=pair"]]
    assert not _run(cluster, check_mode=True, name="pair")["changed"]
    assert not _run(cluster, name="pair")["changed"]
    assert len(cluster.ran("crm_resource")) == 1


def test_a_failure_that_comes_back_fails(version: str) -> None:
    with pytest.raises(PghaError, match="cleaned up, but recurred") as caught:
        _run(Recovering(version, persistent=True))
    assert "ga: asyncmon on" in str(caught.value.said)


def test_another_resource_is_not_touched(version: str) -> None:
    cluster = Recovering(version, persistent=True)
    assert not _run(cluster, name="gb")["changed"]
    assert cluster.ran("crm_resource") == []


NODES = {"2.1": ("pm-b1", "pm-b2"), "3.0": ("pm-t2", "pm-t1")}


class Moving(FakePacemaker):
    """A healthy cluster whose group moves on request, unless something prevents it.

    :ivar looks: the number of polls after the request until the group can move.
    """

    def __init__(self, version: str, *, looks: int = 0) -> None:
        super().__init__(fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml"))
        self.looks, self.told = looks, False
        self.free, self.taken = NODES[version]

    def __call__(self, argv: Any, **rest: Any) -> Any:
        self.told = "--move" in argv or (self.told and "--clear" not in argv)
        self.looks -= self.told and argv[0] == "crm_mon"
        if self.told and self.looks <= 0 and self.monitor:
            start, end = self.monitor.index('<group id="pair"'), self.monitor.index("</group>")
            group = self.monitor[start:end].replace(self.taken, self.free)
            self.monitor = self.monitor[:start] + group + self.monitor[end:]
        return super().__call__(argv, **rest)


def _move(cluster: Moving, node: str = "", name: str = "pair", *, check_mode: bool = False) -> dict[str, Any]:
    params = {"name": name, "node": node or cluster.free, "state": "moved", "wait": 120, "poolers": []}
    gateway = Gateway(cluster, clock=iter(range(1000)).__next__, pause=lambda _seconds: None)
    return crm_resource.move(module_with(check_mode, **params), gateway)


def test_a_move_leaves_no_constraint_behind(version: str) -> None:
    cluster = Moving(version)
    predicted = _move(cluster, check_mode=True)
    assert predicted["changed"] and predicted["nodes"] == [cluster.taken]
    assert cluster.ran("crm_resource") == []
    assert _move(cluster) == predicted
    moved, cleared = cluster.ran("crm_resource")
    assert moved[1:4] == ["--move", "--resource=pair", f"--node={cluster.free}"]
    assert cleared[1:] == ["--clear", "--resource=pair", f"--node={cluster.free}"], "an operator's bans elsewhere stay"
    assert not _move(cluster)["changed"]


def test_a_move_waits_until_the_target_becomes_eligible(version: str) -> None:
    assert _move(Moving(version, looks=20))["changed"]


def test_a_move_that_does_not_happen_fails_and_leaves_no_constraint_either(version: str) -> None:
    cluster = Moving(version, looks=1000)
    with pytest.raises(PghaError, match=f"did not move to {cluster.free}: it is on {cluster.taken}"):
        _move(cluster)
    assert cluster.ran("crm_resource")[-1][1] == "--clear"


@pytest.mark.parametrize(("name", "node", "said"), [("nobody", "", "no resource"), ("pair", "n9", "cannot run")])
def test_a_move_of_an_unknown_resource_or_to_an_unknown_node_is_refused(
    version: str, name: str, node: str, said: str
) -> None:
    cluster = Moving(version)
    with pytest.raises(PghaError, match=said):
        _move(cluster, node, name)
    assert cluster.ran("crm_resource") == []


PROMOTED = {"2.1": "pm-b2", "3.0": "pm-t1"}


class Promoting(FakePacemaker):
    """A cluster that promotes a resource after enough monitor runs."""

    def __init__(self, version: str, looks: int) -> None:
        promoted = fixture(version, "crm_mon-healthy.xml")
        super().__init__(fixture(version, "cib-healthy.xml"), promoted.replace('role="Promoted"', 'role="Unpromoted"'))
        self.promoted, self.looks = promoted, looks

    def __call__(self, argv: Any, **rest: Any) -> Any:
        if "--force-check" in argv:
            self.looks -= 1
            self.monitor = self.monitor if self.looks else self.promoted
        return super().__call__(argv, **rest)


def _wait_for_promotion(cluster: FakePacemaker, name: str, *, check_mode: bool = False) -> dict[str, Any]:
    gateway = Gateway(cluster, clock=iter(range(1000)).__next__, pause=lambda _seconds: None)
    return crm_resource.wait_for_promotion(module_with(check_mode, name=name, wait=20), gateway)


def test_the_monitor_runs_until_an_instance_is_promoted(version: str) -> None:
    cluster = Promoting(version, 3)
    name, nodes = "postgresql", [PROMOTED[version]]
    assert _wait_for_promotion(cluster, name, check_mode=True) == {"changed": False, "nodes": []}
    assert cluster.ran("crm_resource") == []
    assert _wait_for_promotion(cluster, name) == {"changed": False, "nodes": nodes}
    assert cluster.ran("crm_resource") == [["crm_resource", "--force-check", f"--resource={name}"]] * 3
    assert _wait_for_promotion(cluster, name)["nodes"] == nodes
    assert len(cluster.ran("crm_resource")) == 3


@pytest.mark.parametrize("state", ['role="Stopped"', 'role="Unpromoted" pending="Starting"'])
def test_the_monitor_does_not_run_before_the_start_has_finished(version: str, state: str) -> None:
    cluster = Promoting(version, 1)
    cluster.monitor = (cluster.monitor or "").replace('role="Unpromoted"', state)
    with pytest.raises(PghaError, match="was not promoted"):
        _wait_for_promotion(cluster, "postgresql")
    assert cluster.ran("crm_resource") == []


def test_a_pending_promotion_does_not_count(version: str) -> None:
    cluster = Promoting(version, 1000)
    cluster.monitor = cluster.promoted.replace('role="Promoted"', 'role="Promoted" pending="Promoting"')
    assert _wait_for_promotion(cluster, "postgresql", check_mode=True)["nodes"] == []


def test_waiting_for_a_promotion_times_out(version: str) -> None:
    with pytest.raises(PghaError, match="was not promoted on any node within 20 seconds"):
        _wait_for_promotion(Promoting(version, 1000), "postgresql")
