# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs code as another operating system user."""

from __future__ import annotations

import contextlib
import os
import pwd
import sys
from collections.abc import Callable
from typing import Any, TypeVar, cast

from ..errors import PghaError

OWNER = "postgres"
Result = TypeVar("Result")


def become(user: str) -> None:
    """Give up root for good."""
    entry = pwd.getpwnam(user)
    os.initgroups(user, entry.pw_gid)
    os.setgid(entry.pw_gid)
    os.setuid(entry.pw_uid)
    os.umask(0o077)
    os.environ.update(HOME=entry.pw_dir, USER=user, LOGNAME=user)
    # PostgreSQL's programs complain about a working directory that they cannot read.
    os.chdir("/")


def _outcome(step: Callable[..., Any], arguments: tuple[Any, ...]) -> bytes:
    """Run the step as the owner, and return its result and its exception, pickled."""
    import pickle  # noqa: PLC0415  # too slow for the privileged helper of pgha-agent
    import traceback  # noqa: PLC0415

    try:
        become(OWNER)
        return pickle.dumps((step(*arguments), None))
    except BaseException as error:  # pylint: disable=broad-exception-caught
        if not isinstance(error, PghaError):
            error.add_note(traceback.format_exc())
        return pickle.dumps((None, error))


def _flush() -> None:
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(OSError, ValueError):
            stream.flush()


def as_owner(step: Callable[..., Result], *arguments: Any) -> Result:
    """Run a function in a child process as the owner of the data directory. The child exits after that one call.

    :raises PghaError: the child was killed.
    """
    import pickle  # noqa: PLC0415

    reading, writing = os.pipe()
    _flush()
    if not (child := os.fork()):
        try:
            os.close(reading)
            with os.fdopen(writing, "wb") as pipe:
                pipe.write(_outcome(step, arguments))
            _flush()
        finally:
            os._exit(0)
    os.close(writing)
    try:
        # Not up to the end of the pipe, which a job that the step has detached keeps open.
        with os.fdopen(reading, "rb") as answer:
            result, error = pickle.load(answer)
    except (EOFError, pickle.UnpicklingError):
        raise PghaError(f"The process {child} of {OWNER} ended without a result.", next_step="run this again") from None
    finally:
        os.waitpid(child, 0)
    if error is not None:
        raise error
    return cast("Result", result)
