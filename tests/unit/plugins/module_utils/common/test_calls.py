# SPDX-License-Identifier: GPL-3.0-or-later
"""A secret argument appears neither in a result nor in an error."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.calls import hiding
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError


@hiding("password")
def connect(password, *, fails):
    if fails:
        raise PghaError("It failed.", said=f"LINE 1: CONNECTION 'password={password}'", next_step="retry")
    return {"changed": True, "lines": [f"with {password}"]}


def test_a_result_is_masked():
    assert connect(password="Hush", fails=False) == {"changed": True, "lines": ["with ********"]}


def test_an_error_is_masked():
    with pytest.raises(PghaError) as failed:
        connect(password="Hush", fails=True)
    assert (failed.value.said, failed.value.next_step) == ("LINE 1: CONNECTION 'password=********'", "retry")
