# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file system stores owners by ID, so the service's user needs the same IDs on both nodes."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.plugins.module_utils.operations.switchover import switchover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disk_owner import common_ids
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disk_preconditions import service_ids
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disk_replication import with_disk_roles
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disks import owner_of
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, Expected, discover, on_topic
from ansible_collections.pgha.cluster.tests.support.servers.drbd import MEMBER, disk

EXPECTED = Expected("demo", "drbd", "sync", {}, "v1", frozenset({"n1", "n2"}), False, "play ")
FIND = "find / -ignore_readdir_race -path /proc -prune -o"


def knows(number: int | None, *others: int) -> dict[str, Any]:
    """Return the user and group IDs of a node: those of postgres, and of other accounts."""
    table = {f"other{one}": one for one in others} | ({} if number is None else {"postgres": number})
    return {"user": "postgres", "group": "postgres", "users": table, "groups": {**table, "staff": 50}}


def pair(one: dict[str, Any], other: dict[str, Any], **more: Any) -> list[dict[str, Any]]:
    return [{"name": name, "disk": {"owner": owner}, **more} for name, owner in (("n1", one), ("n2", other))]


@pytest.mark.parametrize(
    ("one", "other", "number"),
    [
        (knows(107), knows(107), 107),
        (knows(107), knows(None), 107),
        (knows(None), knows(107), 107),
        # New nodes with different histories: the packages would take 101 on one and 102 on the other.
        (knows(None, 100), knows(None, 100, 101), 102),
    ],
)
def test_a_node_without_the_user_gets_its_peer_s_ids(one: dict[str, Any], other: dict[str, Any], number: int) -> None:
    assert service_ids(discover(pair(one, other)), "n1") == {"uid": number, "gid": number}
    owners = [owner_of(node.disk) for node in discover(pair(one, other)).nodes]
    assert common_ids(owners[::-1]) == common_ids(owners)


@pytest.mark.parametrize("found", [[{"name": "n1"}, {"name": "n2", "disk": {}}], pair({}, {}), pair(knows(107), {})])
def test_no_ids_are_returned_for_an_unknown_user(found: list[dict[str, Any]]) -> None:
    assert service_ids(discover(found), "n1") == {}


@pytest.mark.parametrize(
    ("one", "other", "first", "renumbered", "change"),
    [
        (knows(107), knows(109), "n1", "n2", (109, 107)),
        (knows(107), knows(109), "n2", "n1", (107, 109)),
        # Another account has the ID there. Only postgres is ever renumbered.
        (knows(107), knows(109, 107), "n1", "n1", (107, 109)),
        (knows(107), knows(None, 107), "n1", "n1", (107, 100)),
    ],
)
def test_a_new_cluster_is_refused_with_the_fix(
    one: dict[str, Any], other: dict[str, Any], first: str, renumbered: str, change: tuple[int, int]
) -> None:
    old, new = change
    with pytest.raises(PghaError, match="has a different UID or GID on n1 and n2") as refused:
        service_ids(discover(pair(one, other)), first)
    assert (refused.value.next_step or "").splitlines()[:-1] == [
        f"on {renumbered}: usermod --uid {new} postgres && groupmod --gid {new} postgres && {FIND} "
        f"-uid {old} -exec chown --no-dereference {new} {{}} + , -gid {old} -exec chgrp --no-dereference {new} {{}} +"
    ]


def test_an_existing_cluster_is_deployed_anyway() -> None:
    found = pair(knows(107), knows(109), attributes={"pgha-data": "ready"})
    assert service_ids(discover(found), "n1") == {"uid": 107, "gid": 107}
    found[1]["postgres"] = {"role": "primary"}
    assert service_ids(discover(found), "n1") == {"uid": 109, "gid": 109}, "what is on the disk counts"


def running(one: dict[str, Any], other: dict[str, Any]) -> list[dict[str, Any]]:
    disks = {"n1": disk("Primary") | {"owner": one}, "n2": disk("Secondary") | {"owner": other}}
    primary = {"role": "primary", "timeline": 1, "system_identifier": "7"}
    roles = {"n1": primary, "n2": {"role": "none"}}
    return [{"name": name, "postgres": roles[name], "disk": disks[name], "member": "online"} | MEMBER for name in disks]


@pytest.mark.parametrize(
    ("one", "other", "steps"),
    [
        (knows(107), knows(107), []),
        (knows(107), knows(None), []),
        (knows(107), knows(109), ["on n2: usermod --uid 107 postgres && "]),
        (
            knows(107, 109),
            knows(109, 107),
            [
                "on n2: usermod --uid 100 ",
                "the service stopped meanwhile: crm --wait resource stop postgresql && usermod",
            ],
        ),
        (knows(107), knows(109, 107), ["on n1, with the service stopped meanwhile: "]),
    ],
)
def test_a_node_with_other_ids_is_reported_and_gets_no_switchover(
    one: dict[str, Any], other: dict[str, Any], steps: list[str]
) -> None:
    told = with_disk_roles(running(one, other))
    report = on_topic(
        Topic.STORAGE,
        [Answer(each["name"], True, each["postgres"], {}, {}, (), each["disk"]) for each in told],
        EXPECTED,
    )
    assert [problem[:19] for problem in report.problems] == (["n2 cannot take over"] if steps else [])
    assert all(step in report.steps[0] for step in steps)
    reasons = switchover_verdict(discover(told, "sync"), "n2", ()).reasons
    assert ("other_numbers" in [reason.code for reason in reasons]) is bool(steps)
