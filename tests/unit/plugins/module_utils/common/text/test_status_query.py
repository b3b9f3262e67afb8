# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha_status_query."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.text.status_query import query

REPORT = {"primary": "n1", "redundant": True, "problems": [], "servers": [{"name": "n1"}, {"name": "n2"}], "lag": None}


@pytest.mark.parametrize(
    ("expression", "printed"),
    [
        ("primary", "n1"),
        ("redundant", "true"),
        ("lag", "null"),
        ("length(problems)", "0"),
        ("servers[].name", '["n1", "n2"]'),
        ("servers[?name=='n2'] | [0].name", "n2"),
        ("{p: primary}", '{"p": "n1"}'),
    ],
)
def test_a_string_is_printed_bare_and_anything_else_as_json(expression, printed):
    assert query(REPORT, expression) == printed


@pytest.mark.parametrize(
    ("expression", "error"),
    [
        ("servers[", "Invalid JMESPath"),
        ("length(redundant)", "Invalid JMESPath"),
        ("lenght(problems)", "Invalid JMESPath"),
        ("primry", "no key 'primry'"),
        ("nodes[0].name", "no key 'nodes'"),
    ],
)
def test_a_mistake_is_an_error_and_not_null(expression, error):
    with pytest.raises(PghaError, match=error):
        query(REPORT, expression)
