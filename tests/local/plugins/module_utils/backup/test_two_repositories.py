# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loss of one repository leaves no gap in the other, and its own gap is filled afterwards."""

import os
import zipfile
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import health, push, verify
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import PgBackRest
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.local.backups import archiving, back_up, quiet
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

STANZAS = ("main", "main_second")
QUEUE_BYTES = 16 * busy.SEGMENT


def archive_to_both(primary, config):
    place, path = primary.directory, Path(os.environ["PGBACKREST_CONFIG"])
    own = path.read_text().partition("[main]")[2]
    path.write_text(f"{path.read_text()}[main_second]{own}repo1-path={place}/second\nrepo1-cipher-type=aes-256-cbc\n"
                    "repo1-cipher-pass=its own key\n")  # fmt: skip
    primary.must("/bin/mkdir", "main_second")
    as_owner(PgBackRest("main_second").must, "stanza-create")
    # PostgreSQL's user may be unable to read the project.
    program = place / "push.pyz"
    with zipfile.ZipFile(program, "w") as package:
        package.writestr("__main__.py", "import sys, backup.push\nsys.exit(backup.push.main(sys.argv[1:]))\n")
        for name in ("__init__.py", "push.py", "own_options.py"):
            package.write(Path(push.__file__).with_name(name), f"backup/{name}")
    program.chmod(0o644)
    command = f"PGBACKREST_CONFIG={path} /usr/bin/python3 {program} %p {QUEUE_BYTES} {place}/main {place}/main_second"
    primary.sql(f"ALTER SYSTEM SET archive_command = '{command}'", "SELECT pg_reload_conf()")
    return {stanza: replace(config, stanza=stanza) for stanza in STANZAS}


def write(primary, segments):
    status = primary.data / "pg_wal" / "archive_status"
    for _segment in range(segments):
        busy.advance(primary, 1, checkpoint=False)
        wait_until(lambda: len(list(status.glob("*.ready"))) < 8, 5, "the queue is half of its limit")
    wait_until(lambda: not list(status.glob("*.ready")), 60, "all is archived")
    primary.sql("CHECKPOINT", "CHECKPOINT")


def problems(config, other=None):
    as_owner(health.check, config, PgBackRest(config.stanza), other and PgBackRest(other))
    return [finding.code for finding in health.read(config).problems()]


@pytest.mark.slow_variants
@pytest.mark.parametrize(("lost", "how"), [("main", "hangs"), ("main_second", "fails")])
def test_one_repository_is_lost_and_returns(monkeypatch, lost, how):
    with archiving(monkeypatch) as (primary, first):
        configs, (survivor,) = archive_to_both(primary, first), set(STANZAS) - {lost}
        for config in configs.values():
            as_owner(back_up, config)
        (info,) = primary.directory.glob(f"*/archive/{lost}/archive.info")
        aside = info.parent.rename(info.parent.with_name("aside"))
        if how == "hangs":
            primary.must("/bin/mkdir", info.parent)
            primary.must("/usr/bin/mkfifo", info)
        write(primary, 24)
        assert problems(configs[survivor]) == []
        assert "checked" in as_owner(verify.verify, configs[survivor], PgBackRest(survivor), quiet)[0]

        if how == "hangs":
            primary.must("/usr/bin/pkill", "--full", f"{primary.directory}/main/spool.*archive-push:[a]sync")
            primary.must("/bin/rm", "-r", info.parent)
        (primary.directory / lost / push.SKIPPED).unlink(missing_ok=how == "fails")
        aside.rename(info.parent)
        write(primary, 2)
        assert problems(configs[lost]) == [Code.ARCHIVE_GAP]
        assert problems(configs[lost], survivor) == []
        assert "checked" in as_owner(verify.verify, configs[lost], PgBackRest(lost), quiet)[0]


def test_wal_that_neither_repository_has_stays_in_the_queue(monkeypatch):
    with archiving(monkeypatch) as (primary, first):
        archive_to_both(primary, first)
        primary.must("/bin/rm", "-r", "repository", "second")
        busy.advance(primary, 1, checkpoint=False)
        wait_until(lambda: primary.sql("SELECT failed_count > 0 FROM pg_stat_archiver") == "t", 60, "it has failed")
        assert list((primary.data / "pg_wal" / "archive_status").glob("*.ready"))
