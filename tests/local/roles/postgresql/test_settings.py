# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings file overrides the archive settings of an adopted server."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.local.rendering import render


def test_the_archive_library_replaces_an_existing_archive_command(tmp_path: Path) -> None:
    """From PostgreSQL 16 on, nothing is archived if both a library and a command are set."""
    text = render(tmp_path, "postgresql", "settings.conf.j2", "postgresql_archive_directory: /archive")
    assert {"archive_command = ''", "archive_library = 'basic_archive'"} <= set(text.splitlines())
