# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the repository keeps, with the options that an inventory gives, beside the options of another installation."""

from ansible_collections.pgha.cluster.plugins.module_utils.backup import own_options, restore_plan
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import LSN, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup import layout, readers
from ansible_collections.pgha.cluster.tests.support.local.backups import archiving, back_up

TOPOLOGY = {"hosts": [{"name": "n1", "address": "192.0.2.1"}], "database": ["n1"], "backup": None}
FOREIGN = "[global]\nrepo1-retention-full-type=time\nrepo1-retention-archive=1\nexclude=base/1\n"


def test_full_backups_do_not_shorten_the_default_and_a_number_is_a_number_of_backups(monkeypatch):
    with archiving(monkeypatch) as (primary, config):
        place, tool = primary.directory, PgBackRest("main")

        def declare(**retention):
            backup = readers.backup({"repository": "directory", "path": f"{place}/repository", **retention})
            nodes = {"n1": {"data_directory": primary.data, "port": primary.port}}
            options = layout.backup_layout(backup, TOPOLOGY, "n1", "main", nodes)["options"]
            options |= {"lock-path": place, "pg1-socket-path": place, "log-level-file": "off"}
            text = "[main]\n" + "".join(f"{name}={value}\n" for name, value in options.items())
            (place / "pgha-main.conf").write_text(text)
            (place / "all.conf").write_text(FOREIGN + text)

        monkeypatch.setenv("PGBACKREST_CONFIG", str(place / "all.conf"))
        monkeypatch.setattr(own_options, "DIRECTORY", place)
        declare()
        as_owner(back_up, config)
        yesterday = Target(LSN, primary.sql("INSERT INTO ledger DEFAULT VALUES", "SELECT pg_current_wal_lsn()"))
        for _backup in range(2):
            as_owner(back_up, config)
        planned = as_owner(restore_plan.plan, config, tool, yesterday)
        assert not planned.reach.gap
        assert "pg_data/base/1/PG_VERSION" in as_owner(tool.manifest, planned.backups[0])

        declare(retention_full=2)
        as_owner(tool.must, "expire")
        older, _newer = as_owner(tool.catalog).backups
        assert not as_owner(restore_plan.plan, config, tool, Target(LSN, str(older.stop))).reach.gap
