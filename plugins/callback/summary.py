# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stdout callback for operators."""

from __future__ import annotations

DOCUMENTATION = r"""
name: summary
type: stdout
short_description: Show phases, progress, changes, results and errors
version_added: 0.2.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Prints one line per play, one per task that changed something, and each M(ansible.builtin.debug) message.
  - Reports a task that is still running at regular intervals.
  - Prints each error once, on stderr, with the hosts that had it. An error that a C(rescue) section handled is shown
    only if the playbook fails afterwards.
  - With C(-e pgha_status_query=...), stdout has only the result of the query.
  - With C(-v), the output is that of P(ansible.builtin.default#callback).
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
options:
  progress_seconds:
    description: Seconds between two reports of a running task.
    type: float
    default: 15
    env:
      - name: PGHA_PROGRESS_SECONDS
    ini:
      - section: callback_pgha_summary
        key: progress_seconds
"""

import json
import threading
import time
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible import constants, context
from ansible.plugins.callback import CallbackBase
from ansible.plugins.callback.default import CallbackModule as DefaultCallback

QUERY = "pgha_status_query"
QUERY_RESULT = "pgha_query_result"
"""The tag of the task that prints the result of a query."""


def duration(seconds: float) -> str:
    """Return a duration such as ``42 s`` or ``2 min 5 s``."""
    minutes, rest = divmod(round(seconds), 60)
    return f"{minutes} min {rest} s" if minutes else f"{rest} s"


def as_text(message: Any) -> str:
    """Return a message for the terminal. A list of strings is a list of lines."""
    if isinstance(message, str):
        return message
    if isinstance(message, list) and all(isinstance(line, str) for line in message):
        return "\n".join(message)
    return json.dumps(message, indent=2, default=str)


def error_text(result: Mapping[str, Any]) -> str:
    """Return why a task or an item of its loop failed."""
    text = as_text(result.get("msg") or result.get("censored") or "The task failed.").strip()
    details = [result.get(key) for key in ("stderr", "module_stderr")]
    if not any(details):
        details = [result.get(key) for key in ("stdout", "module_stdout")]
    if text == "Assertion failed":
        details.append(result.get("assertion"))
    return "\n".join([text, *(one for detail in details if detail and (one := str(detail).strip()) not in text)])


def has_rescue(task: Any) -> bool:
    """Tell whether a rescue section will handle a failure of the task."""
    child, parent = task, task._parent
    while parent is not None:
        if getattr(parent, "rescue", None) and child._uuid not in [one._uuid for one in parent.rescue + parent.always]:
            return True
        child, parent = parent, parent._parent
    return False


def task_name(task: Any) -> str:
    """Return a task's name, after the short name of its role."""
    return str(task.get_name()).removeprefix("pgha.cluster.").replace(" : ", ": ", 1)


def on_hosts(hosts: Iterable[str]) -> str:
    """Return the hosts as a suffix for a line. The controller alone is not worth naming."""
    names = sorted(set(hosts))
    return "" if names == ["localhost"] else f" ({', '.join(names)})"


@dataclass
class Running:
    """A task that a host has started; the times are those of the monotonic clock.

    :ivar item_errors: why the items of its loop have failed. The task's own result does not say which those are.
    """

    task: str
    started: float
    reported: float
    item_errors: list[str] = field(default_factory=list)


class Summary:
    """The short output. It holds lines back until the next task starts, so that one line covers all hosts."""

    def __init__(self, callback: Any) -> None:
        self._callback = callback
        self._display = callback._display
        self._progress_seconds: float = callback.get_option("progress_seconds")
        self._started = time.monotonic()
        self._lock = threading.RLock()
        self._finished = threading.Event()
        self._only_query = False
        self._phase = self._shown_phase = ""
        self._running: dict[str, Running] = {}
        self._changed: dict[str, list[str]] = {}
        self._changes: Counter[str] = Counter()
        self._errors: dict[tuple[str, str], list[str]] = {}
        self._rescued: dict[tuple[str, str], list[str]] = {}
        self._shown_errors: set[str] = set()
        self._messages: set[str] = set()
        self._unreachable: set[str] = set()

    def _print(self, text: str, color: str | None = None) -> None:
        if not self._only_query:
            self._display.display(text, color=color)

    def _show_phase(self) -> None:
        with self._lock:
            if self._phase != self._shown_phase:
                self._shown_phase = self._phase
                self._print(self._phase, constants.COLOR_HIGHLIGHT)

    def _flush(self) -> None:
        with self._lock:
            verb = "would change" if context.CLIARGS.get("check") else "changed"
            for name, hosts in self._changed.items():
                self._print(f"  {verb}: {name}{on_hosts(hosts)}", constants.COLOR_CHANGED)
            self._changed.clear()
            if not self._errors:
                return
            # A rescue section often fails with a message that quotes the original error.
            causes = {key: hosts for key, hosts in self._rescued.items() if not self._is_quoted(key[1])}
            for (name, text), hosts in {**causes, **self._errors}.items():
                if text not in self._shown_errors:
                    self._shown_errors.add(text)
                    lines = [f"ERROR in '{name}'{on_hosts(hosts)}:", *(f"  {line}" for line in text.splitlines())]
                    self._display.display("\n".join(lines), color=constants.COLOR_ERROR, stderr=True)
            self._errors.clear()
            self._rescued.clear()

    def _is_quoted(self, cause: str) -> bool:
        return any(" ".join(cause.split()) in " ".join(text.split()) for _name, text in self._errors)

    def _report_progress(self) -> None:
        while not self._finished.wait(min(1.0, self._progress_seconds)):
            with self._lock:
                now = time.monotonic()
                due = {one.task for one in self._running.values() if now - one.reported >= self._progress_seconds}
                for task in sorted(due):
                    self._show_phase()
                    runs = {host: one for host, one in self._running.items() if one.task == task}
                    for one in runs.values():
                        one.reported = now
                    elapsed = duration(now - min(one.started for one in runs.values()))
                    self._print(f"  running for {elapsed}: {task}{on_hosts(runs)}", constants.COLOR_SKIP)

    def _end(self, result: Any) -> str:
        """Note that a host has finished its task, and return the host."""
        host = str(result.host.get_name())
        with self._lock:
            self._running.pop(host, None)
        self._callback._handle_warnings(result.result)
        return host

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Start reporting progress: Ansible calls no callback while a task runs."""
        threading.Thread(target=self._report_progress, daemon=True).start()

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Note the phase. It is printed with its first task, because a play may have no host."""
        self._flush()
        self._only_query = bool(str(play.get_variable_manager().extra_vars.get(QUERY) or "").strip())
        self._phase = play.get_name().strip()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool = False) -> None:
        """Print what the previous task did."""
        self._flush()
        self._messages.clear()

    v2_playbook_on_handler_task_start = v2_playbook_on_task_start

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Start the clock of a task."""
        with self._lock:
            # A task with a condition may be skipped, and so may a whole imported playbook.
            if not task.when:
                self._show_phase()
            now = time.monotonic()
            self._running[host.get_name()] = Running(task_name(task), now, now)

    def v2_runner_on_ok(self, result: Any) -> None:
        """Note a change, or print a message."""
        self._show_phase()
        host, task = self._end(result), result.task
        if result.is_changed():
            self._changed.setdefault(task_name(task), []).append(host)
            self._changes[host] += 1
        if task.action not in constants._ACTION_DEBUG:
            return
        for one in result.result.get("results") or [result.result]:
            text = as_text(one["msg"] if "msg" in one else one.get(task.args.get("var"), ""))
            if QUERY_RESULT in task.tags:
                self._display.display(text)
            elif text and text not in self._messages and not one.get("skipped"):
                self._messages.add(text)
                self._print("\n".join(f"  {line}".rstrip() for line in text.splitlines()))

    def v2_runner_retry(self, result: Any) -> None:
        """Print the progress that a repeated task reports."""
        if progress := result.result.get("progress"):
            with self._lock:
                if running := self._running.get(result.host.get_name()):
                    running.reported = time.monotonic()
                self._print(f"  {progress}{on_hosts([result.host.get_name()])}", constants.COLOR_SKIP)

    def v2_runner_on_skipped(self, result: Any) -> None:
        """Stop the clock of a task."""
        self._end(result)

    def v2_playbook_on_include(self, included_file: Any) -> None:
        """Stop the clock of an include, for which Ansible reports no result."""
        with self._lock:
            for host in included_file._hosts:
                self._running.pop(host.get_name(), None)

    def v2_runner_item_on_failed(self, result: Any) -> None:
        """Note the error of one item."""
        if running := self._running.get(result.host.get_name()):
            running.item_errors.append(error_text(result.result))

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Note an error."""
        self._show_phase()
        running = self._running.get(result.host.get_name())
        text = "\n".join(dict.fromkeys(running.item_errors if running else ())) or error_text(result.result)
        host = self._end(result)
        if not ignore_errors:
            errors = self._rescued if has_rescue(result.task) else self._errors
            errors.setdefault((task_name(result.task), text), []).append(host)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Report a host once, however many tasks try it."""
        host = self._end(result)
        if host not in self._unreachable:
            self._unreachable.add(host)
            text = f"  {host} is unreachable: {' '.join(error_text(result.result).split())}"
            self._display.display(text, color=constants.COLOR_UNREACHABLE, stderr=True)

    def v2_on_file_diff(self, result: Any) -> None:
        """Print a diff; Ansible calls this only with ``--diff``."""
        changed = [one for one in result.result.get("results") or [result.result] if one.get("changed")]
        if text := "".join(self._callback._get_diff(one["diff"]) for one in changed if one.get("diff")):
            self._print(f"  diff: {task_name(result.task)}{on_hosts([result.host.get_name()])}\n{text.rstrip()}")

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Print the result."""
        self._finished.set()
        self._flush()
        elapsed = duration(time.monotonic() - self._started)
        counts = ", ".join(f"{count} on {host}" for host, count in sorted(self._changes.items()))
        changes = f"Changes: {counts or 'none'}."
        if context.CLIARGS.get("check"):
            # An operation prints its plan and skips its tasks, so no count does not mean that it would change nothing.
            changes = f"Changes that a real run would make: {counts}." if counts else "Nothing was changed."
        if failed := [host for host in stats.processed if stats.failures.get(host) or stats.dark.get(host)]:
            text = f"FAILED after {elapsed}{on_hosts(failed)}. {changes} For details, run again with -v."
            self._display.display(text, color=constants.COLOR_ERROR, stderr=True)
        else:
            self._print(f"Done in {elapsed}. {changes}", constants.COLOR_OK)


class CallbackModule(DefaultCallback):  # type: ignore[misc]
    """Ansible's default callback with ``-v``; otherwise every event goes to a :class:`Summary`."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "pgha.cluster.summary"

    def set_options(self, *arguments: Any, **options: Any) -> None:
        """Choose the output."""
        super().set_options(*arguments, **options)
        if self._display.verbosity:
            return
        summary = Summary(self)
        for name in dir(CallbackBase):
            if name.startswith("v2_") and name != "v2_on_any":
                setattr(self, name, getattr(summary, name, _ignore))


def _ignore(*_arguments: Any, **_options: Any) -> None:
    """Print nothing for an event."""
