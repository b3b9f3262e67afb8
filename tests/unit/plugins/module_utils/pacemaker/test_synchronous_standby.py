# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which standby had every acknowledged commit of a former primary."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.synchronous_standby import last_synchronous_standby


@pytest.mark.parametrize(
    ("names", "complete", "standby"),
    [('"n2"', "yes", "n2"), ('"n2"', "0/3000000", ""), ('"n2"', None, ""), ("", "yes", ""), (None, "yes", None)],
)
def test_it_has_to_be_named_and_to_have_caught_up(
    tmp_path: Path, names: str | None, complete: str | None, standby: str | None
) -> None:
    if names is not None:
        (tmp_path / "rep_mode.in_force").write_text(f"synchronous_standby_names = '{names}'\n")
    if complete is not None:
        (tmp_path / "complete").write_text(f"{complete}\n")
    assert last_synchronous_standby(tmp_path) == standby
