# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes files atomically, and brings files and directories into a desired state.

A file gets its owner and mode before it is renamed into place, so no reader sees an unprotected secret or a partial
file.
"""

from __future__ import annotations

import contextlib
import fcntl
import grp
import os
import pwd
import re
import stat
import tempfile
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from .errors import PghaError

NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*")

LINKS_REFUSED = Path("/etc")
"""Below this, postgres may own a directory, and could use a symbolic link there to gain ownership of any other."""


@dataclass(frozen=True)
class FileSpec:
    """The desired state of a file or a directory.

    :ivar content: None for a directory.
    :ivar force: correct an existing path that differs; otherwise it is left unchanged.
    """

    path: Path
    owner: str
    group: str
    mode: int
    content: bytes | None
    force: bool = True

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> FileSpec:
        """Build one from a module's arguments.

        :raises PghaError: an argument is invalid.
        """
        path = Path(given["path"])
        if not path.is_absolute() or str(path) != given["path"]:
            raise PghaError(f"{path}: path must be absolute and normalised.")
        if not re.fullmatch(r"[0-7]{4}", mode := "0000" if given["state"] == "absent" else str(given["mode"])):
            raise PghaError(f"{path}: mode must be four octal digits in quotes, such as '0644'.")
        for key in ("owner", "group"):
            if not NAME.fullmatch(given[key]):
                raise PghaError(f"{path}: {key} must be a name.")
        content = given["content"]
        if (content is None) is (given["state"] == "file"):
            raise PghaError(f"{path}: content is required for a file, and not allowed otherwise.")
        return cls(
            path=path,
            owner=given["owner"],
            group=given["group"],
            mode=int(mode, 8),
            content=None if content is None else content.encode(),
            force=given["force"],
        )

    def _follows_links(self) -> bool:
        """Return whether a symbolic link to a directory is accepted in its place."""
        return self.content is None and not self.path.is_relative_to(LINKS_REFUSED)

    def attributes(self) -> str:
        """Format the owner, group and mode."""
        return f"{self.owner}:{self.group} {self.mode:04o}"

    def matches(self) -> bool:
        """Return whether the path is already in the desired state."""
        try:
            seen = self.path.stat() if self._follows_links() else self.path.lstat()
        except FileNotFoundError:
            return False
        if self.content is None:
            return stat.S_ISDIR(seen.st_mode) and (not self.force or attributes_of(seen) == self.attributes())
        if not self.force:
            return True
        same = stat.S_ISREG(seen.st_mode) and attributes_of(seen) == self.attributes()
        return same and self.path.read_bytes() == self.content

    def _ids(self) -> tuple[int, int]:
        try:
            return pwd.getpwnam(self.owner).pw_uid, grp.getgrnam(self.group).gr_gid
        except KeyError as unknown:
            raise PghaError(
                f"The owner or group of {self.path} does not exist.", said=str(unknown.args[0])
            ) from unknown

    def apply(self) -> None:
        """Create or correct the file or directory.

        :raises PghaError: the owner or the group does not exist on this host.
        """
        ids = self._ids()
        if self.content is not None:
            write_atomically(self.path, self.content, self.mode, ids)
            return
        if not self.path.parent.exists():
            # The parent gets the same attributes, so that the directory is reachable regardless of the umask.
            replace(self, path=self.path.parent).apply()
        if not self.path.is_dir():
            self.path.mkdir(mode=0o700)
        self.set_attributes(os.O_DIRECTORY | (0 if self._follows_links() else os.O_NOFOLLOW))

    def set_attributes(self, flags: int = os.O_NOFOLLOW | os.O_NONBLOCK) -> None:
        """Give the existing path its owner, group and mode."""
        handle = os.open(self.path, flags)
        try:
            os.fchown(handle, *self._ids())
            os.fchmod(handle, self.mode)
        finally:
            os.close(handle)


def attributes_of(seen: os.stat_result) -> str:
    """Format the owner, group and mode of an existing file, with numeric IDs where there is no name."""
    try:
        owner = pwd.getpwuid(seen.st_uid).pw_name
    except KeyError:
        owner = str(seen.st_uid)
    try:
        group = grp.getgrgid(seen.st_gid).gr_name
    except KeyError:
        group = str(seen.st_gid)
    return f"{owner}:{group} {stat.S_IMODE(seen.st_mode):04o}"


def write_atomically(path: Path, content: bytes | str, mode: int, owner: tuple[int, int] | None = None) -> None:
    """Replace a file, or a symbolic link of that name, atomically and durably.

    A power cut leaves either the old or the new content, and the new content once this has returned.

    :param content: a string is encoded as UTF-8, and bytes that were read with ``surrogateescape`` are restored.
    :param owner: the UID and GID; by default those of this process.
    """
    # mkstemp creates the file with mode 0600 and never follows a link.
    handle, name = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
    temporary = Path(name)
    try:
        with os.fdopen(handle, "wb") as file:
            file.write(content.encode(errors="surrogateescape") if isinstance(content, str) else content)
            file.flush()
            if owner is not None:
                os.fchown(handle, *owner)
            os.fchmod(handle, mode)
            os.fsync(handle)
        temporary.replace(path)
    except BaseException:
        temporary.unlink(missing_ok=True)
        raise
    sync(path.parent)


def edit(path: Path, change: Callable[[str], str]) -> None:
    """Change the text of a file atomically, and keep its mode.

    Root also keeps the owner and the group. Another user may not be in that group, and gives the file its own.
    """
    seen, text = path.stat(), path.read_text(encoding="utf-8", errors="surrogateescape")
    if (changed := change(text)) != text:
        owner = (seen.st_uid, seen.st_gid) if os.geteuid() == 0 else None
        write_atomically(path, changed, stat.S_IMODE(seen.st_mode), owner)


@contextlib.contextmanager
def file_lock(path: Path, *, wait: bool = True) -> Iterator[None]:
    """Hold an exclusive lock. A new file has mode 0600, because any process that can open it can lock it.

    :raises BlockingIOError: another process has the lock, and ``wait`` is false.
    """
    with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
        fcntl.flock(file, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
        yield


def exchange(one: Path, other: Path) -> None:
    """Swap two files or directories atomically (renameat2(2), RENAME_EXCHANGE)."""
    import ctypes  # noqa: PLC0415  # too slow for the actions of a failover

    here, flag = -100, 2
    if ctypes.CDLL(None, use_errno=True).renameat2(here, bytes(one), here, bytes(other), flag) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def sync(path: Path) -> None:
    """Flush a file or a directory to disk."""
    handle = os.open(path, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)
