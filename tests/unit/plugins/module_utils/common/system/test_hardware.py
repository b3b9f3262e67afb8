# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hardware UUID of a host."""

from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.common.system.hardware import hardware


def test_the_uuid_is_lower_case_or_empty(tmp_path: Path) -> None:
    assert hardware(tmp_path / "product_uuid") == ""
    (tmp_path / "product_uuid").write_text("4C4C4544-0042\n", encoding="ascii")
    assert hardware(tmp_path / "product_uuid") == "4c4c4544-0042"
