# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first term, and the other changes of the record."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.migrations import first_term
from ansible_collections.pgha.cluster.plugins.module_utils.migrations.resource_agent import last_synchronous_standby
from ansible_collections.pgha.cluster.plugins.module_utils.ocf import operator
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Data


def test_each_change_is_made_once_and_not_in_check_mode(tmp_path, monkeypatch):
    settings = Settings("n1", "/bin", record_directory=str(tmp_path / "record"), run_directory=str(tmp_path / "run"))
    monkeypatch.setattr(operator, "installed", lambda: settings)
    monkeypatch.setattr(first_term, "run", lambda *_given, **_options: Completed(102, "", ""))
    assert [first_term.begin(new=True, check_mode=check)["changed"] for check in (True, False, False)] == [
        True,
        True,
        False,
    ]
    assert Store(settings).record().data is Data.COMPLETE
    assert [operator.forget(settings, check=check) for check in (True, False, False)] == [True, True, False]
    assert Store(settings).record().data is Data.REBUILT
    assert not first_term.begin(new=False, check_mode=False)["changed"], "the cluster already has a term"


def test_it_does_nothing_without_the_resource_agent(monkeypatch):
    monkeypatch.setattr(operator, "installed", lambda: None)
    assert first_term.begin(new=True, check_mode=False) == {"changed": False}


def test_the_later_of_two_forced_promotions_wins_although_neither_node_knew_of_the_other(tmp_path, monkeypatch):
    terms = []
    for name, now in (("n1", 1_800_000_000), ("n2", 1_800_000_060)):
        monkeypatch.setattr("time.time", lambda now=now: now)
        settings = Settings(name, "/bin", record_directory=str(tmp_path / name), run_directory=str(tmp_path / "run"))
        operator.force(settings, lambda *_given, **_options: Completed(102, "", ""))
        terms.append(Store(settings).record().config.term)
    assert terms[0] < terms[1]


@pytest.mark.parametrize(
    ("in_force", "complete", "expected"),
    [('"n2"', "yes", "n2"), ('"n2"', "no", ""), ('"n2"', None, ""), ("", "yes", ""), (None, "yes", None)],
)
def test_before_the_migration_the_former_agent_names_the_last_standby(tmp_path, in_force, complete, expected):
    if in_force is not None:
        (tmp_path / "rep_mode.in_force").write_text(f"synchronous_standby_names = '{in_force}'\n")
    if complete:
        (tmp_path / "complete").write_text(f"{complete}\n")
    assert last_synchronous_standby(tmp_path / "pgsql.json", tmp_path) == expected
