# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter ``timeouts``."""

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.pgha.cluster.plugins.filter.configuration import FilterModule

timeouts = FilterModule().filters()["timeouts"]


def test_explicit_values_are_read_from_variables_and_settings() -> None:
    longer = timeouts("5", variables={"corosync_token_ms": "20000"})
    assert longer["corosync"]["token_ms"] == 20_000
    assert longer["conninfo"].endswith("wal_sender_timeout=24000")
    assert timeouts(None, settings={"WAL_Sender_Timeout": "5s"})["corosync"]["token_ms"] == 2700


def test_a_bad_tolerance_names_its_variable() -> None:
    with pytest.raises(AnsibleFilterError, match="pgha_failure_tolerance_seconds"):
        timeouts("soon")
