# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unknown variables, and cluster-wide variables that differ between hosts."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.unknown_variables import (
    refuse_different,
    refuse_unknown,
)


@pytest.mark.parametrize(
    ("given", "advice"),
    [
        ("pgha_targt", "Did you mean pgha_target?"),
        ("pgha_replicaton_mode", "Did you mean pgha_replication_mode?"),
        ("pgha_zzz", "correct or remove the variable"),
    ],
)
def test_an_unknown_variable_is_refused_with_a_suggestion(given: str, advice: str) -> None:
    with pytest.raises(PghaError, match=f"Unknown variable {given}") as refused:
        refuse_unknown(["pgha_target", given, "my_targt"])
    assert advice in str(refused.value.as_result())


def test_a_cluster_wide_variable_must_be_the_same_on_all_hosts() -> None:
    """A value in group_vars/pgha_database.yml would be deployed without having been validated."""
    everywhere = {"pgha_replication_mode": "sync", "pgha_addresses": {}}
    refuse_different(everywhere, [everywhere, {"pgha_addresses": {"public": "10.0.0.11"}}])
    refuse_different(everywhere, [{"pgha_replication_mode": "Sync"}])
    with pytest.raises(PghaError, match="pgha_replication_mode"):
        refuse_different({}, [everywhere])
