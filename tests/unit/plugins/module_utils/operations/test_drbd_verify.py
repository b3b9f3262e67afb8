# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When an online verification may run, and on which node it starts."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value
from ansible_collections.pgha.cluster.plugins.module_utils.operations.drbd_verify import source, verification_verdict
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk


def server(name: str, role: str, **changed: Any) -> dict[str, Any]:
    return {"name": name, "disk": disk(role, **changed)}


VERIFYING = {"replication": "VerifyT", "progress": {"kind": "verify"}}
SYNCING = {"replication": "SyncTarget", "disk": "Inconsistent", "progress": {"kind": "resync"}}
DOWN = {"name": "n2", "disk": {"resource": None}}
SHARED: list[dict[str, Any]] = [{"name": name, "disk": {"shared": True, "seen": True}} for name in ("n1", "n2")]
OTHER_STACK: list[dict[str, Any]] = [{"name": name, "disk": {}} for name in ("n1", "n2")]


@pytest.mark.parametrize(
    ("servers", "value", "codes"),
    [
        ([server("n1", "Primary"), server("n2", "Secondary")], Value.SAFE, {"comparable", "primary_known"}),
        (
            [server("n1", "Primary", **VERIFYING), server("n2", "Secondary", **VERIFYING)],
            Value.SAFE,
            {"running", "primary_known"},
        ),
        # Both reports count, because one may be older.
        (
            [server("n1", "Primary"), server("n2", "Secondary", **SYNCING)],
            Value.UNSAFE,
            {"comparable", "not_up_to_date", "primary_known"},
        ),
        ([server("n1", "Primary"), DOWN], Value.UNKNOWN, {"comparable", "not_up", "primary_known"}),
        ([server("n1", "Secondary"), server("n2", "Secondary")], Value.UNKNOWN, {"comparable", "no_primary"}),
        ([server("n1", "Primary"), server("n2", "Primary")], Value.UNKNOWN, {"comparable", "no_primary"}),
        (SHARED, Value.UNSAFE, {"one_disk"}),
        (OTHER_STACK, Value.UNSAFE, {"no_replicated_disk"}),
    ],
)
def test_verdicts(servers: list[dict[str, Any]], value: Value, codes: set[str]) -> None:
    for order in (servers, servers[::-1]):
        verdict = verification_verdict(discover(order))
        assert (verdict.value, {reason.code for reason in verdict.reasons}) == (value, codes)


def test_it_starts_on_the_primary_and_each_reason_names_its_node() -> None:
    servers = [server("n1", "Secondary"), server("n2", "Primary", connection="StandAlone")]
    assert source(discover(servers)) == "n2"
    assert any(reason.message.startswith("n2: ") for reason in verification_verdict(discover(servers)).reasons)
