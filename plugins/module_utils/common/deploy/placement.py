# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the entries of the module ``place`` with the host, and plans the change of each.

This module util is private to the collection.
"""

from __future__ import annotations

import errno
import grp
import os
import pwd
import re
import shutil
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ..errors import PghaError
from ..files import FileSpec, attributes_of

BEGIN, END = b"# BEGIN pgha.cluster\n", b"# END pgha.cluster\n"
"""The markers of ansible.builtin.blockinfile, with which earlier releases wrote the blocks."""


@dataclass(frozen=True)
class Change:
    """What makes a path as it should be, and the two sides of the diff."""

    apply: Callable[[], None]
    before: bytes = b""
    after: bytes = b""


def with_block(text: bytes, block: bytes, *, on_top: bool) -> bytes:
    """Return a text with our block in it. An existing block keeps its position, and an empty one is removed."""
    marked = BEGIN + block.rstrip(b"\n") + b"\n" + END if block.strip() else b""
    # A marker without its partner must not take the user's lines with it.
    begin, end = re.escape(BEGIN), re.escape(END)
    if found := re.search(rb"(?ms)^%s(?:(?!^%s).)*?^%s?" % (begin, begin, end), text):
        return text[: found.start()] + marked + text[found.end() :]
    if on_top or not marked:
        return marked + text
    return text + (b"\n" if text and not text.endswith(b"\n") else b"") + marked


def _text(path: Path) -> bytes:
    return path.read_bytes() if path.is_file() else b""


def _write_shared(spec: FileSpec) -> None:
    try:
        spec.apply()
    except OSError as refused:
        # In a container /etc/hosts is a bind mount, which cannot be replaced.
        if refused.errno != errno.EBUSY:
            raise
        spec.path.write_bytes(spec.content or b"")
        spec.set_attributes()


def _file(spec: FileSpec, write: Callable[[FileSpec], None] = FileSpec.apply) -> Change | None:
    if spec.matches():
        return None
    was = f"{attributes_of(spec.path.lstat())}\n" if spec.path.exists() else ""
    will = f"{spec.attributes()}\n"
    before, after = (b"", b"") if was == will else (was.encode(), will.encode())
    return Change(lambda: write(spec), before + _text(spec.path), after + (spec.content or b""))


def _block(spec: FileSpec, *, on_top: bool) -> Change | None:
    target = spec.path.resolve()
    if spec.path.is_symlink() and target.owner() != spec.owner:
        raise PghaError(f"{spec.path} is a symbolic link to {target}, which does not belong to {spec.owner}.")
    content = with_block(_text(target), spec.content or b"", on_top=on_top)
    return _file(replace(spec, path=target, content=content), _write_shared)


def _touched(spec: FileSpec) -> Change | None:
    if spec.path.is_symlink():
        return None
    if not spec.path.exists():
        return _file(replace(spec, content=b""))
    was, will = attributes_of(spec.path.lstat()), spec.attributes()
    return None if was == will else Change(spec.set_attributes, f"{was}\n".encode(), f"{will}\n".encode())


def _private(spec: FileSpec) -> Change | None:
    if not spec.path.is_dir():
        return None
    was = attributes_of(seen := spec.path.stat())
    # PostgreSQL also accepts read access for the group.
    if was.startswith(f"{spec.owner}:") and seen.st_mode & 0o777 in (spec.mode, spec.mode | 0o050):
        return None
    return Change(spec.apply, f"{was}\n".encode(), f"{spec.attributes()}\n".encode())


def _absent(path: Path) -> Change | None:
    if not os.path.lexists(path):
        return None
    is_tree = path.is_dir() and not path.is_symlink()
    return Change(lambda: shutil.rmtree(path) if is_tree else path.unlink(), b"present\n", b"absent\n")


def change_of(spec: FileSpec, state: str, block: str | None) -> Change | None:
    """Return what a path needs; None if it is as it should be."""
    if state == "absent":
        return _absent(spec.path)
    if state in ("touched", "private"):
        return _touched(spec) if state == "touched" else _private(spec)
    return _block(spec, on_top=block == "top") if block else _file(spec)


def _exists(look_up: Callable[[str], object], name: str) -> bool:
    try:
        look_up(name)
    except KeyError:
        return False
    return True


def account_commands(account: Mapping[str, Any]) -> Iterator[list[str]]:
    """Yield the commands that create a system user without a home, its own group, and its further groups."""
    name, groups = account["name"], account["groups"]
    yield from (["groupadd", "--system", group] for group in (name, *groups) if not _exists(grp.getgrnam, group))
    if not _exists(pwd.getpwnam, name):
        homeless = ["--home-dir=/nonexistent", "--no-create-home"]
        yield ["useradd", "--system", f"--gid={name}", *homeless, f"--shell={account['login_shell']}", name]
    if groups and {group.gr_name for group in grp.getgrall() if name in group.gr_mem} != set(groups):
        yield ["usermod", f"--groups={','.join(groups)}", name]
