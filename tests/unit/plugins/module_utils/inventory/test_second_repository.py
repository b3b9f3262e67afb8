# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings and the state of a second backup repository."""

from dataclasses import asdict

from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup import readers
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup.layout import by_stanza
from ansible_collections.pgha.cluster.plugins.module_utils.model.backups import BackupState
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import backup_watch


def test_it_inherits_the_encryption_but_neither_the_port_nor_the_retention():
    written = {"repository": "host", "encrypt": "yes", "retention_full": 5, "second": {"Repository": "S3"}}
    second = by_stanza(readers.backup(written), "shop")["shop_second"]
    assert [second[key] for key in ("repository", "encrypt", "port", "retention_days")] == ["s3", True, 8433, 7]
    assert "retention_full" not in second
    assert readers.backup({**written, "second": False}) == readers.backup({**written, "second": None})


def test_each_repository_has_its_own_alert_and_a_restore_reads_the_one_that_works():
    sound, lost = ({"label": "F", "backup_age": 0, "error": error} for error in ("", "no route"))
    reported = []
    for first, readable, text in ((sound, ["shop"], "in the second repository, the"), (lost, [], "the backup")):
        state = BackupState.of(asdict(BackupState(**first, second=BackupState(**lost))))
        (event,) = backup_watch.events(state, reported, "n1", primary=True)
        assert (state.readable("shop"), event.text[: len(text)]) == (readable, text)
    assert BackupState(**sound, gap="x", second=BackupState(**sound)).readable("shop") == ["shop_second", "shop"]
