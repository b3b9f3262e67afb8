# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The collection's error type: the command, its output, what was expected, and the next step."""

from __future__ import annotations

import os
from collections.abc import Iterable
from pathlib import Path
from typing import Any

UNCHANGED = "Nothing was changed."


class PghaError(Exception):
    """A refusal or a failure that the operator has to act on.

    :param message: one sentence that describes the problem.
    :param ran: the command as an argv list, without secrets.
    :param said: the output of the command, standard error first.
    :param expected: what was expected instead.
    :param next_step: what the operator does next.
    """

    def __init__(
        self,
        message: str,
        *,
        ran: list[str] | None = None,
        said: str | None = None,
        expected: str | None = None,
        next_step: str | None = None,
    ) -> None:
        super().__init__(message)
        self.message = message
        self.ran = ran
        self.said = said
        self.expected = expected
        self.next_step = next_step

    def __reduce__(self) -> tuple[Any, ...]:
        """Let pickle bypass the constructor, which differs in subclasses."""
        return _without_constructor, (type(self), self.args), self.__dict__

    def as_result(self) -> dict[str, Any]:
        """Return the arguments for ``fail_json``; ``msg`` holds all parts as one text."""
        parts = [self.message]
        if self.ran:
            parts.append("Ran: " + " ".join(self.ran))
        if self.said:
            parts.append("Output: " + self.said.strip())
        if self.expected:
            parts.append("Expected: " + self.expected)
        if self.next_step:
            parts.append("Next: " + self.next_step)
        return {
            "msg": "\n".join(parts),
            "error": {
                "message": self.message,
                "ran": self.ran,
                "said": self.said,
                "expected": self.expected,
                "next_step": self.next_step,
            },
        }


def _without_constructor(kind: type[PghaError], arguments: tuple[Any, ...]) -> PghaError:
    return kind.__new__(kind, *arguments)


def system_refused(refused: OSError) -> PghaError:
    """Wrap an unexpected operating system error."""
    if isinstance(refused, PermissionError) and isinstance(refused.filename, str):
        for parent in reversed(Path(refused.filename).parents):
            if os.path.isdir(parent) and not os.access(parent, os.X_OK):  # noqa: PTH112  # it never raises
                return PghaError(
                    f"The user of this step cannot enter {parent}.",
                    said=str(refused),
                    next_step=f"run chmod a+x on {parent}, or choose another place; then run this again",
                )
    return PghaError(
        "An operating system call failed.",
        said=str(refused),
        next_step="check that the path exists, its permissions, and the free disk space; then run this again",
    )


def refuse_all(problems: Iterable[str]) -> None:
    """Raise one error with a line for each problem, if there is any."""
    if message := "\n".join(problems):
        raise PghaError(message)


def one_line(error: BaseException, limit: int | None = None) -> str:
    """Return any error, with the output of its command, for a log, the status or an alert."""
    return " ".join(f"{error} {getattr(error, 'said', None) or ''}".split())[:limit]


class ParseError(PghaError):
    """A tool's output or an operator's input could not be parsed.

    :param where: the position in the text, such as ``line 3`` or ``/crm_mon/nodes/node[1]``.
    """

    def __init__(self, message: str, *, where: str, said: str | None = None) -> None:
        super().__init__(f"{message} (at {where})", said=said)
        self.where = where
