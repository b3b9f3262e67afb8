# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup brings the settings that change the results of queries to other servers."""

from dataclasses import replace
from functools import partial

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import new_cluster, restore, take
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import inherited
from ansible_collections.pgha.cluster.tests.support.local.backups import archiving, back_up, quiet

SETTINGS = ("timezone = 'Asia/Tokyo'", "datestyle = German", "search_path = '\"it''s\", public'", "work_mem = 9MB")
CARRIED = ["search_path = '\"it''s\", public'", "timezone = 'Asia/Tokyo'"]


@pytest.fixture(scope="module")
def source():
    with pytest.MonkeyPatch.context() as monkeypatch, archiving(monkeypatch, *SETTINGS) as (primary, config):
        as_owner(partial(take.ensure_stanza, upgrade=False, check_mode=False), config, PgBackRest("main"))
        as_owner(back_up, config)
        yield primary, config


def new_server(source, name):
    """Return one whose inventory sets datestyle, and the file for what it inherits."""
    primary, config = source
    primary.must("/bin/mkdir", "-p", "--mode=700", f"{name}/conf.d", f"{name}/data")
    place = primary.directory / name
    (place / "conf.d/50-pgha.conf").write_text("datestyle = iso\n")
    instance = replace(config.instance, data_directory=str(place / "data"), config_directory=str(place))
    return replace(config, instance=instance), place / inherited.FILE


def test_a_copy_gets_those_that_its_inventory_lacks(source):
    config, file = new_server(source, "copy")
    as_owner(new_cluster.copy, config, {"repo1-path": f"{source[0].directory}/repository"}, Target())
    assert file.read_text().splitlines()[1:] == CARRIED


def test_a_restore_on_new_servers_gets_them_and_a_later_one_keeps_what_the_cluster_has(source):
    config, file = new_server(source, "new")
    source[0].must("initdb", "--no-sync", config.instance.data_directory)
    as_owner(restore.recover, config, PgBackRest("main"), Target(), quiet)
    as_owner(restore.advance, config, restore.SWAPPED)
    assert file.read_text().splitlines()[1:] == CARRIED
    file.unlink()
    as_owner(restore.advance, config, "complete")
    as_owner(restore.recover, config, PgBackRest("main"), Target(), quiet)
    as_owner(restore.advance, config, restore.SWAPPED)
    assert not file.exists()
