# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs code as another operating system user: a whole process, a child process, or this thread for a moment."""

from __future__ import annotations

import contextlib
import functools
import os
import pwd
import sys
import sysconfig
import threading
from collections.abc import Callable, Iterator
from typing import Any, TypeVar, cast

from ..errors import PghaError

OWNER = "postgres"
Result = TypeVar("Result")
_GENERIC, _NUMBERED_LATE = (159, 149, 147), (206, 210, 208)
SYSTEM_CALLS = {
    "x86_64": (116, 119, 117), "powerpc64le": (81, 169, 164), "aarch64": _GENERIC, "riscv64": _GENERIC,
    "arm": _NUMBERED_LATE, "i386": _NUMBERED_LATE, "s390x": _NUMBERED_LATE,
}  # fmt: skip
"""The numbers of setgroups, setresgid and setresuid."""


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


class _OneThread:
    """The system calls themselves. The C library's functions switch all threads, whatever the others are doing."""

    def __init__(self) -> None:
        import ctypes  # noqa: PLC0415  # too slow for the actions of a failover

        self._ctypes, self._library = ctypes, ctypes.CDLL(None, use_errno=True)
        if (machine := str(sysconfig.get_config_var("MULTIARCH")).partition("-")[0]) not in SYSTEM_CALLS:
            raise PghaError(f"The architecture {machine} is not supported.")
        self._groups, self._gid, self._uid = SYSTEM_CALLS[machine]

    def _call(self, *arguments: object) -> None:
        if self._library.syscall(*arguments):
            raise OSError(number := self._ctypes.get_errno(), os.strerror(number))

    def setgroups(self, groups: list[int]) -> None:
        self._call(self._groups, len(groups), (self._ctypes.c_uint32 * len(groups))(*groups))

    def setegid(self, gid: int) -> None:
        self._call(self._gid, -1, gid, -1)

    def seteuid(self, uid: int) -> None:
        self._call(self._uid, -1, uid, -1)


_one_thread = functools.cache(_OneThread)


@contextlib.contextmanager
def acting_as(user: str) -> Iterator[None]:
    """Temporarily switch to another user and its group, for peer authentication or to use its files."""
    if not user:
        yield
        return
    try:
        wanted = pwd.getpwnam(user)
    except KeyError as unknown:
        raise PghaError(f"The user {user} does not exist.", next_step="run the deploy playbook") from unknown
    calls: Any = os if threading.active_count() == 1 else _one_thread()
    with contextlib.ExitStack() as back:
        if os.geteuid() == 0:
            # The user's other groups are not looked up: that could wait for a directory server.
            back.callback(calls.setgroups, os.getgroups())
            calls.setgroups([])
            back.callback(calls.setegid, os.getegid())
            calls.setegid(wanted.pw_gid)
        back.callback(calls.seteuid, os.geteuid())
        calls.seteuid(wanted.pw_uid)
        yield
