# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alert hooks receive the event and never block the agent."""

import json
import os
import threading
from email import message_from_string
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions import hooks
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.hooks import Alerts
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import Hooks
from ansible_collections.pgha.cluster.plugins.module_utils.common import hooks as delivery
from ansible_collections.pgha.cluster.tests.support.fakes.agents import wait_until

EVENT: dict[str, Any] = {"number": 1, "time": 1700000000.0, "kind": "decided", "action": "fence", "text": "it is lost"}


def program(path: Path, body: str) -> str:
    path.write_text("#!/bin/sh\n" + body, encoding="utf-8")
    path.chmod(0o755)
    return str(path)


def test_a_command_receives_the_event_on_stdin(tmp_path: Path) -> None:
    out = tmp_path / "out"
    failed: list[str] = []
    command = program(tmp_path / "hook", f'echo "$1" > {out}.argument; cat > {out}.new; mv {out}.new {out}\n')
    Alerts(Hooks(command=f"{command} 'two words'"), "n1", failed.append, cluster="shop")(EVENT)
    wait_until(out.exists, "the program has run")
    assert json.loads(out.read_text()) == {"cluster": "shop", "server": "n1", "node": "n1", "severity": "info", **EVENT}
    assert (tmp_path / "out.argument").read_text() == "two words\n"
    assert failed == []


def test_a_mail_goes_to_the_local_mta(tmp_path: Path) -> None:
    out = tmp_path / "out"
    sendmail = program(tmp_path / "sendmail", f'echo "$@" > {out}.arguments; cat > {out}.new; mv {out}.new {out}\n')
    Alerts(Hooks(mail="dba@example.org"), "n1", pytest.fail, sendmail=sendmail)(EVENT)
    wait_until(out.exists, "the mail was handed over")
    mail = message_from_string(out.read_text())
    assert mail["To"] == "dba@example.org"
    assert mail["Subject"] == "[pgha] n1: fence"
    assert "it is lost" in mail.get_payload()
    assert (tmp_path / "out.arguments").read_text() == "-t -i\n"


def test_a_failed_hook_is_reported_and_the_next_event_is_delivered(tmp_path: Path) -> None:
    failed: list[str] = []
    command = program(tmp_path / "hook", "echo no use >&2; exit 3\n")
    alerts = Alerts(Hooks(command=command, webhook="http://127.0.0.1:1/"), "n1", failed.append)
    alerts(EVENT)
    alerts(EVENT)
    wait_until(lambda: len(failed) == 4, "both hooks have failed twice")
    assert min(failed) == "the alert hook command failed: exit status 3, no use"
    assert max(failed).startswith("the alert hook webhook failed: ")


def test_a_hanging_hook_is_killed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(delivery, "COMMAND_SECONDS", 0.1)
    failed: list[str] = []
    Alerts(Hooks(command="sleep infinity"), "n1", failed.append)(EVENT)
    wait_until(lambda: bool(failed), "the program was killed")
    assert "timed out" in failed[0]


def test_events_behind_a_hanging_hook_wait_or_are_dropped(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(delivery, "COMMAND_SECONDS", 600)
    monkeypatch.setattr(hooks, "WAITING", 2)
    failed: list[str] = []
    hangs, pipe, out = tmp_path / "hangs", tmp_path / "pipe", tmp_path / "out"
    os.mkfifo(pipe)
    out.touch()
    body = f"mkdir {hangs} 2>/dev/null && cat {pipe}\ncat >> {out}\n"
    alerts = Alerts(Hooks(command=program(tmp_path / "hook", body)), "n1", failed.append)
    alerts(EVENT)
    wait_until(hangs.exists, "the first one hangs")
    for number in (2, 3, 4):
        alerts({**EVENT, "number": number})
    pipe.write_text("")
    wait_until(lambda: out.read_text().count("\n") == 3, "the queued events were delivered")
    assert [json.loads(line)["number"] for line in out.read_text().splitlines()] == [1, 2, 3]
    assert failed == ["2 alerts are already queued for the hook command; this one is dropped"]


def test_no_thread_is_started_without_hooks() -> None:
    before = threading.active_count()
    Alerts(Hooks(), "n1", pytest.fail)(EVENT)
    assert threading.active_count() == before


def test_a_hanging_hook_does_not_delay_another(tmp_path: Path) -> None:
    pipe, out = tmp_path / "pipe", tmp_path / "out"
    os.mkfifo(pipe)
    sendmail = program(tmp_path / "sendmail", f"touch {out}\n")
    failed: list[str] = []
    Alerts(Hooks(command=f"cat {pipe}", mail="dba@example.org"), "n1", failed.append, sendmail=sendmail)(EVENT)
    wait_until(out.exists, "the mail was handed over")
    assert failed == []
    pipe.write_text("")
