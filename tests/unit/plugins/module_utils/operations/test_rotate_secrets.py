# SPDX-License-Identifier: GPL-3.0-or-later
"""``operations.rotate_secrets.check``."""

from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def check(first, second):
    nodes = [
        {"name": name, "postgres": {"role": role, "running": True} if role else {}}
        for name, role in (("n1", first), ("n2", second))
    ]
    return run_call("operations.rotate_secrets.check", {"servers": nodes})


def test_it_needs_a_primary_and_every_node():
    assert check("standby", "primary")["primary"] == "n2"
    assert "Unreachable: n2" in check("primary", "")["msg"]
    assert "not exactly one primary" in check("standby", "standby")["msg"]
