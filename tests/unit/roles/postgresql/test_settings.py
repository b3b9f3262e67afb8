# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the file of settings says to a PostgreSQL that had others before."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.rendering import render


def test_the_archive_takes_the_place_of_one_from_before(tmp_path: Path) -> None:
    """From PostgreSQL 16 on nothing is archived where both a library and a command are to do it."""
    text = render(tmp_path, "postgresql", "settings.conf.j2", "postgresql_archive_directory: /archive")
    assert {"archive_command = ''", "archive_library = 'basic_archive'"} <= set(text.splitlines())
