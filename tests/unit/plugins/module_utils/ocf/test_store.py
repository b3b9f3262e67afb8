# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record's file when it is absent, older, unreadable or from another node."""

import json
import shutil
from dataclasses import asdict, replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import election
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Data, Record
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.serialization import record_text

OLDER, RECORD, NEWER = (election.forced(Record(), "n1", term) for term in (1, 2, 3))


def released(record, **changes):
    """As release 0.3.0 writes it."""
    return json.dumps(asdict(record) | changes, indent=1)


DAMAGE = {
    "removed": Path.unlink,
    "directory removed": lambda file: shutil.rmtree(file.parent),
    "unreadable": lambda file: (file.unlink(), file.symlink_to(file)),
    "empty": lambda file: file.write_text(""),
    "binary": lambda file: file.write_bytes(b"\xff\0"),
    "wrong digit": lambda file: file.write_text(file.read_text().replace("1002", "1003")),
    "missing key": lambda file: file.write_text(released(RECORD).replace("promises", "promised")),
    "wrong type": lambda file: file.write_text(released(RECORD, term="1")),
    "no quorum": lambda file: file.write_text(released(replace(RECORD, config=replace(RECORD.config, quorums=())))),
    "of another node": lambda file: file.write_text(record_text(NEWER, "n2 192.0.2.2")),
    "of another cluster": lambda file: file.write_text(record_text(NEWER, "n1 198.51.100.1")),
}
REVERTS = {
    "older": lambda file: file.write_text(record_text(OLDER, "n1 192.0.2.1")),
    "older, of release 0.3.0": lambda file: file.write_text(released(OLDER)),
}


@pytest.fixture
def settings(tmp_path):
    return Settings("n1", "", {"n1": "192.0.2.1"}, record_directory=f"{tmp_path}/lib", run_directory=f"{tmp_path}/run")


@pytest.fixture
def file(settings):
    store = Store(settings)
    store.update(lambda _record: OLDER)
    assert not store.repair()
    store.write(RECORD)
    return Path(settings.record_directory, "record.json")


def rebooted(settings):
    shutil.rmtree(settings.run_directory)
    return Store(settings)


@pytest.mark.parametrize("kind", DAMAGE | REVERTS)
def test_a_running_node_forgets_nothing(settings, file, kind):
    (DAMAGE | REVERTS)[kind](file)
    assert Store(settings).read() == RECORD
    assert Store(settings).repair()
    assert rebooted(settings).read() == RECORD


@pytest.mark.parametrize("kind", DAMAGE)
def test_after_a_reboot_a_damaged_record_is_unknown_and_has_no_vote(settings, file, kind):
    DAMAGE[kind](file)
    store = rebooted(settings)
    assert not store.repair()
    assert isinstance(store.read(), Unknown)
    assert store.record().data is Data.NEW


def test_what_release_0_3_0_writes_later_counts(settings, file):
    file.write_text(released(NEWER))
    assert Store(settings).read() == rebooted(settings).read() == NEWER


@pytest.mark.usefixtures("file")
def test_the_record_survives_a_new_address(settings):
    moved = replace(settings, addresses={"n1": "192.0.2.9"})
    Store(moved).repair()
    assert rebooted(moved).read() == RECORD


@pytest.mark.usefixtures("file")
def test_damaged_files_of_this_boot_are_ignored(settings):
    for name in ("record.json", "instance.json", "senders"):
        Path(settings.run_directory, name).write_text("{")
    store = Store(settings)
    assert (store.read(), store.instance(), store.sender_pids()) == (RECORD, None, None)


def test_the_instance_is_stored_as_the_parameters_that_every_release_reads(settings):
    parameters = {"pgdata": "/d", "config": "/c/main.conf", "logfile": "/l", "pgport": "5433"}
    parameters |= {"socketdir": "/s", "tmpdir": "/t"}
    store = Store(settings)
    store.prepare()
    store.set_instance(settings.instance(parameters))
    assert json.loads(Path(settings.run_directory, "instance.json").read_text()) == parameters
    found = store.instance()
    assert (found.socket, found.postgresql_conf, found.lock) == (
        "/s/.s.PGSQL.5433",
        Path("/c/main.conf"),
        Path("/t/PGSQL.lock"),
    )
