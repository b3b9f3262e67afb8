# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The promotion in a logical move: no commit is lost, and at no time do both sides take writes."""

import itertools

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.move import MoveView
from ansible_collections.pgha.cluster.plugins.module_utils.move import rehearsal, stream, switch, view
from ansible_collections.pgha.cluster.plugins.module_utils.move.side import Side
from ansible_collections.pgha.cluster.tests.support.local.moves import HEALTHY, Writers, error_of, pair_with, refusal

WRITES = ("COMMENT ON", "ALTER ", "CREATE ", "DROP ", "SELECT pg_replication_origin", "SELECT pg_drop", "SELECT setval")


class Killed(BaseException):
    """The process has ended, so nothing cleans up."""


@pytest.fixture(name="pair")
def following(monkeypatch):
    monkeypatch.setattr(rehearsal, "rehearse", lambda *_arguments, **_options: [])
    with pair_with() as pair:
        yield pair


def stop_at(patch, number, error):
    """Raise an error after that many changes."""
    ask, changes = Side.ask, itertools.count(1)

    def interrupted(side, statement, *values, **options):
        rows = ask(side, statement, *values, **options)
        if statement.startswith(WRITES) and next(changes) == number:
            raise error
        return rows

    patch.setattr(Side, "ask", interrupted)


def before_the_pause(patch, action):
    """Run something at the last moment before the writes stop."""
    prepare = switch._prepare
    patch.setattr(switch, "_prepare", lambda *arguments: (prepare(*arguments), action()))


def test_there_and_back_under_load(pair):
    with Writers(pair).running() as writers:
        pair.follow()
        proof = pair.compare()
        assert not writers.errors
        pair.promote(proof)
        assert pair.writable() == ["new"] and not pair.promote()["changed"]
        writers.wait()
        pair.promote(back=True)
        assert pair.writable() == ["old"]
        writers.wait()
        assert pair.compare()
        pair.move().end()
        writers.wait()
    writers.must_be_kept(pair.old)


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("error", "stride"),
    [(Killed(), 3), (Killed(), 1), (PghaError("The connection is lost."), 3)],
    ids=["killed at every third", "killed", "failed"],
)
def test_a_promotion_that_is_interrupted_after_any_change_is_settled(pair, monkeypatch, error, stride):
    with Writers(pair).running() as writers:
        pair.follow()
        back, outcomes = False, set()
        for number in itertools.count(1, stride):
            proof = pair.compare(back=back)
            with monkeypatch.context() as patch:
                stop_at(patch, number, error)
                try:
                    pair.promote(proof, back=back)
                    break
                except type(error):
                    assert len(pair.writable()) in ((0, 1) if isinstance(error, Killed) else (1,))
            pair.move(back=number % 2 == 0).follow()
            [writable] = pair.writable()
            outcomes.add((writable == "new") == back)
            back = writable == "new"
            writers.wait()
        assert outcomes == {True, False}
        assert pair.compare(back=not back)
    writers.must_be_kept(pair.old if back else pair.new)


@pytest.mark.slow
def test_a_copy_that_is_interrupted_after_any_change_is_completed(pair, monkeypatch):
    with Writers(pair).running() as writers:
        for number in itertools.count(1):
            with monkeypatch.context() as patch:
                stop_at(patch, number, Killed())
                try:
                    pair.follow()
                    break
                except Killed:
                    assert pair.writable() == ["old"]
        assert not writers.errors and pair.compare()


def test_what_appears_after_the_comparison_is_refused_and_the_source_goes_on(pair, monkeypatch):
    pair.follow()
    late = {
        "SELECT lo_create(9)": ("large objects", "SELECT lo_unlink(9)"),
        "BEGIN; UPDATE balance SET amount = 0 WHERE false; PREPARE TRANSACTION 'x'": (
            "transaction x",
            "COMMIT PREPARED 'x'",
        ),
        "CREATE DATABASE later": ("later has not been copied", "DROP DATABASE later WITH (FORCE)"),
    }
    for statement, (named, undo) in late.items():
        with monkeypatch.context() as patch:
            before_the_pause(patch, lambda statement=statement: pair.old.sql(statement, database="shop"))
            said = refusal(pair.promote)
        assert named in said and said.startswith("old takes the writes"), said
        assert pair.writable() == ["old"]
        pair.old.sql(undo, database="shop")
    proof = pair.compare()
    lifted = "ALTER TABLE balance DISABLE TRIGGER pgha_move; UPDATE balance SET amount = 9"
    pair.by_hand(pair.new, f"{lifted}; ALTER TABLE balance ENABLE ALWAYS TRIGGER pgha_move")
    assert "since the comparison" in refusal(pair.promote, proof)


def test_a_commit_that_has_not_arrived_blocks_the_promotion(pair, monkeypatch):
    pair.follow()

    def stall():
        holder.run("BEGIN; LOCK public.ledger")
        pair.old.sql("INSERT INTO ledger DEFAULT VALUES", database="shop")

    with pair.move().job.own.connect("shop") as holder, monkeypatch.context() as patch:
        before_the_pause(patch, stall)
        patch.setattr(switch, "DRAIN_SECONDS", 0.5)
        assert "the last commits have arrived" in refusal(pair.promote)
    pair.promote()
    assert pair.new.sql("SELECT count(*) FROM ledger", database="shop") == "1"


def test_a_restart_of_either_side_leaves_no_gap_and_the_old_side_closed(pair):
    with Writers(pair).running() as writers:
        pair.follow()
        for promotion in (pair.promote, pair.compare):
            for server in (pair.old, pair.new):
                server.kill()
                server.start()
            writers.wait()
            promotion(back=promotion == pair.compare)
        assert pair.writable() == ["new"]
    writers.must_be_kept(pair.new)


@pytest.mark.slow_variants
@pytest.mark.parametrize("back", [False, True])
def test_a_lost_slot_needs_a_new_copy_and_one_of_the_same_name_hides_nothing(pair, back):
    pair.follow()
    source, copy = (pair.new, pair.old) if back else (pair.old, pair.new)
    if back:
        pair.promote()
    copy.stop()
    slot = stream.slot_name("shop")
    source.sql(f"SELECT pg_drop_replication_slot('{slot}')", "INSERT INTO ledger DEFAULT VALUES", database="shop")
    copy.start()
    seen = view.read(copy.login, MoveView("source"))
    assert seen.broken and "has lost the replication slot" in seen.problem
    assert "has lost the replication slot" in refusal(pair.promote, back=back)
    source.sql(f"SELECT pg_create_logical_replication_slot('{slot}', 'pgoutput')", database="shop")
    assert "(1 rows on" in refusal(pair.promote, back=back)
    assert view.read(copy.login, MoveView("source")).broken
    pair.follow("copy_again", back=back)
    pair.promote(back=back)
    assert copy.sql("SELECT count(*) FROM ledger", database="shop") == "1"


def test_steps_out_of_order(pair):
    assert "No move has begun" in refusal(pair.promote)
    pair.follow()
    assert not pair.promote(back=True)["changed"] and not pair.follow(back=True)["changed"]
    move = pair.move()
    weak = {**HEALTHY, "redundant": False, "backup": None}
    said = refusal(move.compare, move.job.own, weak)
    assert "not redundant [unprotected]" in said and "no backup [unprotected]" in said
    pair.new.stop()
    assert "source_down" in refusal(pair.move(back=True).end)
    pair.move("source_down", back=True).end()
    assert not error_of(pair.old, "CREATE TABLE further (n int)") and not pair.old.sql("TABLE pg_replication_slots")
