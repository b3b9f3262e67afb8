# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-control. systemd starts one process for each connection, so it outlives the operator's session.

The process that ``pgha switchover`` calls coordinates: it has every node report its facts, judges them, and gives the
primary and the target their orders. The large imports come after the caller is authenticated, and after the other nodes
are called, so that they start at the same time.
"""

from __future__ import annotations

import contextlib
import logging
import os
import queue
import socket
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any

from ..common.errors import PghaError
from ..common.files import file_lock
from .channel import ANSWER_SECONDS, Channel, Settings, connect

LOG = logging.getLogger("pgha-control")
FRESH_SECONDS = ANSWER_SECONDS + 10
"""A node takes no order that rests on older facts."""
STARTED = "The switchover has started. It continues if this session ends."


class Survey:
    """The facts of all nodes, read now. This node answers in a thread, so it needs no service and may hang.

    :param reserve: each node takes part in no other operation until its channel is closed.
    :ivar facts: empty for a node that has not answered in time.
    :ivar silent: why, for each such node.
    """

    def __init__(self, settings: Settings, *, reserve: bool = False) -> None:
        self.facts: dict[str, dict[str, Any]] = {name: {} for name in settings.nodes}
        self.silent = {name: f"{name} has not answered within {ANSWER_SECONDS:g} s." for name in settings.nodes}
        self.channels: dict[str, Channel] = {}
        self.busy: list[str] = []
        near, far = socket.socketpair()
        answers: queue.SimpleQueue[tuple[str, tuple[Channel, dict[str, Any]] | PghaError]] = queue.SimpleQueue()

        def ask(name: str) -> None:
            try:
                channel = (
                    Channel(near, settings, name, caller=True) if name == settings.name else connect(settings, name)
                )
                channel.send(verb="facts", reserve=reserve)
                answers.put((name, (channel, channel.receive())))
            except PghaError as error:
                answers.put((name, error))

        for name in settings.nodes:
            threading.Thread(target=ask, args=(name,), daemon=True).start()
        # The process must not end in the middle of this node's side of a switchover.
        threading.Thread(target=serve, args=(far, settings), daemon=not reserve).start()
        deadline = time.monotonic() + ANSWER_SECONDS
        with contextlib.suppress(queue.Empty):
            for _node in settings.nodes:
                name, answer = answers.get(timeout=max(deadline - time.monotonic(), 0))
                if isinstance(answer, PghaError):
                    self.silent[name] = f"{name} has not reported its state. {answer.message}"
                else:
                    del self.silent[name]
                    self.channels[name], self.facts[name] = answer[0], answer[1]["facts"]
                    self.busy += [name] if answer[1].get("busy") else []

    def close(self) -> None:
        """Release the nodes."""
        for channel in self.channels.values():
            channel.close()


def _coordinate(settings: Settings, request: dict[str, Any], report: Callable[[str], None]) -> dict[str, Any]:
    with contextlib.closing(Survey(settings, reserve=not request["check"])) as survey:
        from . import operations, switchover  # noqa: PLC0415

        if survey.busy:
            raise operations.busy(survey.busy[0])
        for reason in survey.silent.values():
            report(reason)
        plan = switchover.plan(settings, survey.facts, request)
        for line in plan.lines:
            report(line)
        if plan.needed and not request["check"]:
            primary, target = survey.channels[plan.primary], survey.channels[plan.target]
            # The target first: it resumes PgBouncer if the primary dies.
            for channel in (target, primary):
                channel.send(primary=plan.primary, target=plan.target, pause=request["pause"])
                channel.receive()
            report(STARTED)
            try:
                primary.follow(report)
            except PghaError:
                # If the target has given up first, it knows why.
                with contextlib.suppress(PghaError):
                    report(target.receive(1).get("failure") or f"{plan.target} reports no error.")
                raise
            if failure := target.follow(report).get("failure"):
                raise PghaError(failure)
            report(f"{plan.target} is the primary, and the cluster is redundant.")
        return vars(plan)


def _take_part(channel: Channel, settings: Settings, *, reserve: bool) -> None:
    from . import operations, switchover  # noqa: PLC0415

    if not reserve:
        channel.send(facts=switchover.facts(settings))
        return
    with contextlib.ExitStack() as stack:
        try:
            stack.enter_context(file_lock(operations.LOCK, wait=False))
        except BlockingIOError:
            channel.send(facts={}, busy=True)
            return
        read_at = time.monotonic()
        channel.send(facts=switchover.facts(settings))
        try:
            order = channel.receive(FRESH_SECONDS)
        except PghaError:
            # It was refused, or is between two other nodes.
            return
        if time.monotonic() - read_at > FRESH_SECONDS:
            raise PghaError(
                f"The facts of {settings.name} are older than {FRESH_SECONDS:g} s.", next_step="run this again"
            )
        switchover.run_side(channel, settings, order)


def serve(opened: socket.socket, settings: Settings) -> None:
    """Answer one connection."""
    with opened, contextlib.suppress(PghaError):
        channel = Channel(opened, settings, settings.name, caller=False)

        def report(line: str) -> None:
            LOG.warning("%s", line)
            channel.send(line=line)

        try:
            request = channel.receive()
            if request["verb"] == "switchover":
                channel.send(**_coordinate(settings, request, report))
            else:
                _take_part(channel, settings, reserve=request["reserve"])
        except PghaError as error:
            LOG.warning("%s", error.as_result()["msg"])
            channel.send(error=error.as_result()["error"])


def main(_arguments: Sequence[str]) -> int:
    """Serve the connection that systemd has passed as standard input."""
    logging.basicConfig(format="%(message)s")
    serve(socket.socket(fileno=os.dup(0)), Settings.load())
    return 0
