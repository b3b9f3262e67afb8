# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node becomes a standby of a real PostgreSQL that never stops writing."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import data
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import standby
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_a_rewind_leaves_the_newest_wal_to_streaming():
    with busy.small_segments("wal_recycle = off") as old:
        new = old.standby()
        with busy.load(old):
            busy.wait_for_replay(old, new)
            old.kill()
        busy.promote(new, "pgha_primary")
        with busy.load(new):
            result = as_owner(busy.work, busy.arguments(old, new))
            assert (result["decision"], result.get("rewind_failed")) == ("rewind", None)
            busy.stream(old, new)
        busy.assert_equal(new, old)


def spread_checkpoint(server):
    """Run a checkpoint whose record is some segments after its redo position."""
    server.sql("CREATE TABLE dirty AS SELECT generate_series(1, 200000)")
    before = server.sql("SELECT checkpoint_lsn FROM pg_control_checkpoint()")
    with server.spawn("psql", "-Xc", "SELECT pg_backup_start('spread', false)") as waiting:
        throttled = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'CheckpointWriteDelay'"
        wait_until(lambda: server.sql(throttled) == "1", 30, "the checkpoint has begun")
        busy.advance(server, 3, checkpoint=False)
        # A reload ends the throttling of the running checkpoint.
        server.sql("ALTER SYSTEM SET checkpoint_completion_target = 0", "SELECT pg_reload_conf()")
        waiting.communicate(timeout=60)
    assert server.sql("SELECT checkpoint_lsn FROM pg_control_checkpoint()") != before


@pytest.mark.slow_variants
@pytest.mark.parametrize("slot", ["pgha_primary", ""], ids=["from the primary", "gone"])
def test_an_old_primary_that_has_removed_the_last_common_checkpoint_fetches_it(slot):
    with busy.small_segments() as old:
        new = old.standby()
        old.sql("CHECKPOINT")
        busy.advance(old, 3, checkpoint=False)
        busy.wait_for_replay(old, new)
        busy.promote(new, slot)
        new.sql("CHECKPOINT", "SELECT pg_create_physical_replication_slot('late', true)")
        old.sql("INSERT INTO ledger DEFAULT VALUES")
        old.stop()
        with busy.load(new):
            result = as_owner(busy.work, busy.arguments(old, new))
            busy.stream(old, new)
        busy.assert_equal(new, old)
        assert result["decision"] == ("rewind" if slot else "clone"), result
        assert slot or "the WAL back to the last common checkpoint is gone" in result["reason"]


def test_a_rewind_keeps_the_wal_from_the_redo_position_that_the_primary_has_removed():
    with busy.small_segments() as old:
        new = old.standby()
        spread_checkpoint(old)
        busy.wait_for_replay(old, new)
        old.kill()
        busy.promote(new)
        new.sql("CHECKPOINT", "SELECT pg_create_physical_replication_slot('pgha_primary', true)")
        with busy.load(new):
            result = as_owner(busy.work, busy.arguments(old, new))
            assert (result["decision"], result.get("rewind_failed")) == ("rewind", None)
            busy.stream(old, new)
        busy.assert_equal(new, old)


def test_a_primary_that_has_ended_as_a_standby_before_its_first_checkpoint_is_rewound():
    # With archiving, a promotion renames the last segment of the old timeline.
    with busy.small_segments("wal_keep_size = 1GB", "archive_command = 'false'") as first:
        old = first.standby("old")
        old.stop()
        old.start("archive_mode = on")
        new = old.standby("new")
        # They throttle the checkpoint that follows the promotion.
        first.sql("CREATE TABLE dirty AS SELECT generate_series(1, 200000)")
        busy.wait_for_replay(first, old)
        first.kill()
        busy.promote(old)
        busy.advance(old, 1, checkpoint=False)
        busy.wait_for_replay(old, new)
        busy.promote(new, "pgha_old")
        old.sql("INSERT INTO ledger DEFAULT VALUES")
        old.kill()
        (old.data / "standby.signal").touch()
        old.start()
        old.stop()
        control = pgdata.control(old.data, old.bin)
        assert (control.timeline, control.reached_timeline) == (1, 2)

        with busy.load(new):
            result = as_owner(busy.work, busy.arguments(old, new))
            assert (result["decision"], result.get("rewind_failed")) == ("rewind", None)
            busy.stream(old, new)
        busy.assert_equal(new, old)


def test_a_running_standby_that_passes_the_position_of_the_primary_has_not_diverged(monkeypatch):
    with busy.small_segments("wal_keep_size = 1GB") as primary:
        node, inspect = primary.standby(), pgdata.target

        def slowly(*arguments):
            busy.advance(primary, 1)
            busy.wait_for_replay(primary, node)
            node.sql("CHECKPOINT")
            return inspect(*arguments)

        monkeypatch.setattr(pgdata, "target", slowly)
        job = standby.Job(busy.arguments(node, primary, slot=""), node.data, node.bin, print)
        assert job.plan(force=False)[0].decision.value == "keep"


def test_a_rewound_node_needs_the_wal_from_the_end_of_its_own(monkeypatch):
    with busy.small_segments() as old:
        new = old.standby()
        old.kill()
        busy.promote(new, "pgha_primary")
        given, flushed = busy.arguments(old, new), gateway.flushed

        def then_more(login):
            position = flushed(login)
            with contextlib.closing(gateway.Session(**login)) as session:
                for _segment in range(6):
                    session.ask("SELECT pg_logical_emit_message(true, 'more', ''), pg_switch_wal()")
            return position

        monkeypatch.setattr(gateway, "flushed", then_more)
        assert as_owner(busy.work, given)["decision"] == "rewind"
        new.sql("SELECT pg_replication_slot_advance('pgha_primary', pg_current_wal_lsn() - 2097152)", "CHECKPOINT")
        step = standby.Job(given, old.data, old.bin, print).plan(force=False)[0]
        assert "the primary no longer has the WAL" in step.reason


def test_the_automatic_rejoin_waits_for_room_for_the_wal_of_the_primary(monkeypatch):
    with busy.small_segments() as old:
        new = old.standby()
        old.kill()
        busy.promote(new, "pgha_primary")
        monkeypatch.setattr(data, "spare_bytes", lambda _directory: 10 * busy.SEGMENT)
        assert data.check(busy.arguments(old, new)).startswith("rewind")
        busy.advance(new, 12)
        with pytest.raises(data.NeedsOperatorError, match="more free space for the primary's WAL"):
            data.check(busy.arguments(old, new))
