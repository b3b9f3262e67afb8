# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of validate.yml."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.check import check
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.inventory.test_validation import good


def refusal(servers, values):
    with pytest.raises(PghaError) as refused:
        check(servers, values)
    return refused.value.as_result()["msg"]


def test_a_valid_inventory_is_summarised():
    assert any("write 10.0.0.100" in line for line in check(*good())["lines"])


def test_the_message_lists_every_problem():
    servers, values = good()
    message = refusal(servers, values | {"primary": "n9", "cluster_name": 7})
    assert "2 problem(s)" in message
    assert "pgha_primary: 'n9'" in message
    assert "No host was changed" in message


def test_a_risky_but_valid_inventory_gives_a_warning():
    servers, values = good()
    assert "may lose the last commits" in str(check(servers, values | {"replication_mode": "async"})["warnings"])


def test_the_message_has_no_password():
    servers, values = good()
    servers[0]["settings"] = {"primary_conninfo": "host=n2 password=hidden"}
    message = refusal(servers, values | {"users": [{"name": "app", "password": "private"}]})
    assert "primary_conninfo = ******** is refused" in message
    assert not [word for word in ("s3cret", "hidden", "private") if word in message]
