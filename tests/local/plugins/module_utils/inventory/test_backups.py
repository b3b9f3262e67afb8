# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha_backup and the target of a restore, as people write them."""

import datetime
import shutil
import subprocess

import pytest
from ansible_collections.pgha.cluster.plugins.filter.role_arguments import FilterModule
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup import layout as backup_layout
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup import readers as backup_readers
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup.restore_target import moment, restore_target
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup.rules import backup_problems
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical, with_defaults
from ansible_collections.pgha.cluster.plugins.module_utils.model.inventory import Inventory

S3 = {"repository": "s3", "s3_bucket": "b", "s3_endpoint": "s3.example.org:9000", "s3_region": "r"}
DIRECTORY = {"repository": "directory", "path": "/mnt/backup"}
OWN_OPTIONS = "/etc/pgbackrest/conf.d/pgha-main.conf"
MOMENT = datetime.datetime(2026, 1, 31, 12, 59, tzinfo=datetime.UTC)


def problems(written, keeper="", settings=None, **values):
    hosts = [{"name": "n1", "role": "database", "settings": settings}, {"name": "b1", "role": "backup"}]
    marked = [{**one, "backup": one["name"] == keeper} for one in hosts]
    inventory = Inventory(marked, with_defaults({"backup": canonical("backup", written), **values}))
    return "\n".join(map(str, backup_problems(inventory)))


@pytest.mark.parametrize(
    ("written", "clean"),
    [
        ("yes", {"repository": "host"}),
        ("{Repository: ' Host', encrypt: 'on', port: '8432'}", {"repository": "host", "encrypt": True}),
        (
            {**DIRECTORY, "path": " /mnt/backup/ ", "archive_queue_max": "4096 MiB"},
            {**DIRECTORY, "archive_queue_max": "4GB"},
        ),
        ({**DIRECTORY, "archive_queue_max": "Auto"}, DIRECTORY),
        ({**DIRECTORY, "verify": False, "full": "Sun  01:00 "}, {**DIRECTORY, "verify": "never"}),
        ({**S3, "s3_endpoint": "HTTPS://s3.example.org:9000/", "s3_bucket": "s3://b/"}, S3),
        ("off", {}),
    ],
)
def test_spellings_give_the_same_settings(written, clean):
    assert backup_readers.backup(written) == backup_readers.backup(clean)
    assert not problems(written, "b1" if clean.get("repository") == "host" else "")


@pytest.mark.parametrize(
    ("written", "why"),
    [
        ("/mnt/backup", "must be a mapping"),
        (True, "needs one host"),
        ({"path": "/x"}, "repository: must be one of"),
        ({"repository": "directory"}, "path: must be an absolute"),
        ({**DIRECTORY, "path": "/x\nrepo1-type=s3"}, "path: must be an absolute"),
        ({**DIRECTORY, "retention": 3}, "did you mean retention_full"),
        ({**DIRECTORY, "retention_full": 0}, "from 1 to"),
        ({**DIRECTORY, "retention_days": "week"}, "from 1 to"),
        ({**DIRECTORY, "retention_days": 7, "retention_full": 2}, "exclude each other"),
        ({"repository": "s3", "s3_key": "k", "s3_secret": 342391}, "s3_secret: is not a string"),
        ({**DIRECTORY, "archive_queue_max": 4}, "64MB or more"),
        ({**DIRECTORY, "port": 8008}, "used by another service"),
        ({**DIRECTORY, "s3_bucket": "b"}, "only to the repository s3"),
        ({**S3, "s3_endpoint": "http://s3"}, "only HTTPS"),
        ({**S3, "s3_key": "k"}, "go together"),
        ({**S3, "pgbackrest": {"repo1-retention-archive": 1}}, "cannot set 'repo1-retention-archive'"),
        ({**S3, "pgbackrest": {"repo1-s3-token": "hidden\nexclude=base"}}, "one line"),
        ({**S3, "s3_key": "k", "s3_secret": "hidden\nx"}, "one line"),
    ],
)
def test_mistakes_are_named(written, why):
    assert why in problems(written)
    assert "hidden" not in problems(written)


def test_conflicts_with_the_rest_of_the_inventory_are_refused():
    assert "would take the backups" in problems(True, "n1")
    assert "has a host" in problems({}, "b1")
    assert "archive_command is refused" in problems(DIRECTORY, settings={"archive_command": "true"})
    assert "pgha_service" in problems(DIRECTORY, service={"unit": "web"})


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="NOT RUN: needs systemd")
@pytest.mark.parametrize(
    "schedule",
    [
        *("daily", "sunday 1:30", "Mon..Fri,Sun 22:00:05", "*-*-01 03:00", "*:0/15", "00/6:00 Europe/Berlin", "Sat"),
        *("0 1 * * *", "25:00", "Sun 1am", "every day", 60, "UTC", "01:00\nExecStart=x"),
    ],
)
def test_a_schedule_is_accepted_if_systemd_accepts_it(schedule):
    systemd = subprocess.run(["systemd-analyze", "calendar", str(schedule)], capture_output=True, check=False)
    assert (not problems({**DIRECTORY, "full": schedule})) == (systemd.returncode == 0)


@pytest.mark.parametrize(
    "written",
    [
        "2026-01-31T12:59Z",
        "2026-01-31t13:59:00+0100",
        "2026-01-31 13:59:00.000000+01",
        " '2026-01-31  18:29 +05:30' ",
        "2026/1/31 7:59 UTC-5",
        "31.01.2026 13:59 europe/berlin",
        "31 Jan 2026 at 13:59 CET",
        "January 31, 2026 7:59 a.m. EST",
        "Jan 31 2026 12:59pm (UTC)",
        "Sat Jan 31 12:59:00 UTC 2026",
        "Sat, 31 Jan 2026 04:59:00 -0800",
        MOMENT,
    ],
)
def test_a_time_is_read_as_people_type_it(written):
    assert moment(written) == MOMENT


@pytest.mark.parametrize(
    ("written", "why"),
    [
        ("2026-01-31 12:59", "no time zone"),
        ("2026-01-31", "no time of day"),
        ("12:59 UTC", "only one way"),
        ("01/02/2026 12:59 UTC", "only one way"),
        ("2026-02-30 12:59 UTC", "only one way"),
        ("2026-01-31 13:59 pm UTC", "only one way"),
        ("2026-01-31 12:59 IST", "ambiguous"),
        ("2026-10-25 02:30 Europe/Berlin", "daylight saving"),
        ("2026-03-29 02:30 Europe/Berlin", "daylight saving"),
    ],
)
def test_an_ambiguous_time_is_refused(written, why):
    with pytest.raises(PghaError, match=why):
        moment(written)


def test_a_restore_has_exactly_one_target():
    assert restore_target(" Latest", "", 0) == Target()
    assert restore_target("16/b374d848", "", 2) == Target("lsn", "16/B374D848", 2)
    assert restore_target("", "latest", 0) == Target("name", "latest")
    assert restore_target("2026-01-31T13:59+01", "", 0) == Target("time", "2026-01-31 12:59:00+00:00")
    for words in (("", "", 0), ("latest", "point", 0), ("latest", "", "new"), ("", "x" * 64, 0)):
        with pytest.raises(PghaError):
            restore_target(*words)


def layout(written, name, keeper=None):
    hosts = [{"name": one, "address": f"10.0.0.{n}"} for n, one in enumerate(("n1", "n2", "b1"), 1)]
    topology = {"hosts": hosts, "database": ["n1", "n2"], "backup": keeper}
    postgres = {one: {"data_directory": f"/data/{one}", "port": 5432} for one in ("n1", "n2")}
    assert FilterModule().filters()["backup_layout"] is backup_layout.backup_layout
    return backup_layout.backup_layout(canonical("backup", written), topology, name, "main", postgres)


def test_a_repository_host_takes_the_backups_and_only_it_reaches_the_nodes():
    node, keeper = layout(True, "n2", "b1"), layout(True, "b1", "b1")
    assert (node["clients"], list(node["schedules"])) == (["b1"], ["verify"])
    assert (keeper["clients"], list(keeper["schedules"])) == (["n1", "n2"], ["full", "incremental"])
    assert (node["options"]["repo1-host"], node["options"]["pg1-path"]) == ("10.0.0.3", "/data/n2")
    assert "pg2-path" not in node["options"]
    assert keeper["options"]["pg2-host"] == "10.0.0.2"
    assert keeper["options"]["pg2-host-config"] == node["options"]["repo1-host-config"] == OWN_OPTIONS


def test_without_one_each_node_is_pg1_and_reaches_the_others():
    options = layout(S3, "n2")["options"]
    assert (options["pg1-path"], options["pg2-host"], options["repo1-s3-key-type"]) == ("/data/n2", "10.0.0.1", "auto")
    assert "pg1-host" not in options


def test_further_options_are_added_and_replace_ours():
    written = {**S3, "pgbackrest": {"--Compress_Type": "lz4", "repo1-block": True, "repo1-s3-kms-key-id": "k"}}
    assert not problems(written)
    expected = {"compress-type": "lz4", "repo1-block": "y", "repo1-s3-kms-key-id": "k"}
    assert expected.items() <= layout(written, "n2")["options"].items()


def test_a_standby_cannot_be_built_from_a_repository_that_is_not_declared():
    assert "pgha_rebuild" in problems({}, rebuild="backup")
    assert not problems(DIRECTORY, rebuild="backup")
