# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command with which the deploy record reads the privileges of the cluster's roles."""

from __future__ import annotations

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents.privileges import command


def test_it_runs_as_postgres_with_pinned_settings_and_without_psqlrc() -> None:
    argv = command(5440)
    assert argv[:3] == ("runuser", "-u", "postgres")
    assert any(word.startswith("PGOPTIONS=") and "statement_timeout" in word for word in argv)
    assert argv[argv.index("psql") + 1 :][:2] == ("-XqAtp", "5440")
