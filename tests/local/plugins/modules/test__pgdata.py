# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``_pgdata``. The journeys run it with the real initdb."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.modules._pgdata import work

INITDB = 'draft=${0#--pgdata=}; mkdir "$draft" "$draft/global" && touch "$draft/global/pg_control"'


def initialise(data, script=INITDB, *, check_mode=False):
    return work({"path": str(data), "initdb": ["sh", "-c", script]}, check_mode=check_mode)["changed"]


def test_an_interrupted_initdb_leaves_the_placeholder_and_is_repeated(tmp_path):
    data = tmp_path / "main"
    data.mkdir()
    (data / "PG_VERSION").touch()
    with pytest.raises(PghaError, match="initdb failed"):
        initialise(data, f"{INITDB}; exit 1")
    assert initialise(data, check_mode=True)
    assert [path.name for path in data.iterdir()] == ["PG_VERSION"]
    assert [initialise(data), initialise(data)] == [True, False]
    assert list(tmp_path.iterdir()) == [data]


def test_data_that_has_lost_its_control_file_is_left_alone(tmp_path):
    (tmp_path / "base").mkdir()
    (tmp_path / "PG_VERSION").touch()
    with pytest.raises(PghaError, match="not empty"):
        initialise(tmp_path)
    assert (tmp_path / "PG_VERSION").exists()
