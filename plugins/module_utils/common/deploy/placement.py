# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the action ``place`` runs on a host: a role's user, programs, files and services.

The options are documented in ``plugins/modules/place.py``.
"""

from __future__ import annotations

import contextlib
import errno
import grp
import os
import pwd
import re
import shlex
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Literal

from ..calls import Result, acts
from ..errors import PghaError
from ..files import FileSpec, attributes_of, write_atomically
from ..runner import output_of, run
from ..system import systemd
from ..wait import listens, wait_until
from .certificates import KeyPair
from .releases import Releases, install_code, read_sources

VALIDATE_SECONDS = 600
BEGIN, END = b"# BEGIN pgha.cluster\n", b"# END pgha.cluster\n"
"""The markers of ansible.builtin.blockinfile, with which earlier releases wrote the blocks."""


@dataclass(frozen=True)
class Account:
    """A system user without a password or a home."""

    name: str
    groups: Sequence[str] = ()
    login_shell: str = "/usr/sbin/nologin"


@dataclass(frozen=True)
class File:
    """A file, a directory, or a certificate with its key."""

    path: str
    content: str | None = None
    state: Literal["file", "directory", "owned", "private", "touched", "certificate", "absent"] = "file"
    block: Literal["top", "bottom"] | None = None
    certificate: dict[str, Any] = field(default_factory=dict)
    secret: bool = False
    owner: str = "root"
    group: str = "root"
    mode: str | None = None
    validate: str = ""
    backup: bool = False
    force: bool = True


@dataclass(frozen=True)
class Service:
    """A systemd unit."""

    name: str
    files: Sequence[str] = ()
    on_change: Literal["restarted", "reloaded", "warned"] = "restarted"
    start: bool = True
    stop: bool = False
    port: int | None = None
    answers: Mapping[str, str] | None = None
    warning: str = ""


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
    if state == "owned" and spec.path.is_dir() and attributes_of(spec.path.stat()).startswith(f"{spec.owner}:"):
        return None
    if state in ("touched", "private"):
        return _touched(spec) if state == "touched" else _private(spec)
    return _block(spec, on_top=block == "top") if block else _file(spec)


def _exists(look_up: Callable[[str], object], name: str) -> bool:
    try:
        look_up(name)
    except KeyError:
        return False
    return True


def account_commands(account: Account) -> Iterator[list[str]]:
    """Yield the commands that create a system user without a home, its own group, and its further groups."""
    name, groups = account.name, account.groups
    yield from (["groupadd", "--system", group] for group in (name, *groups) if not _exists(grp.getgrnam, group))
    if not _exists(pwd.getpwnam, name):
        homeless = ["--home-dir=/nonexistent", "--no-create-home"]
        yield ["useradd", "--system", f"--gid={name}", *homeless, f"--shell={account.login_shell}", name]
    if groups and {group.gr_name for group in grp.getgrall() if name in group.gr_mem} != set(groups):
        yield ["usermod", f"--groups={','.join(groups)}", name]


def _validate(wanted: FileSpec, command: str) -> None:
    # Not in the target directory: another user may own that, and could swap the file that root reads.
    with tempfile.TemporaryDirectory() as directory:
        copy = Path(directory, wanted.path.name)
        write_atomically(copy, wanted.content or b"", wanted.mode)
        done = run(shlex.split(command % copy), timeout=VALIDATE_SECONDS)
    if done.rc:
        failure = f"Validation of {wanted.path} failed; the file was not changed."
        raise PghaError(failure, ran=[command], said=done.stderr + done.stdout)


def _back_up(path: Path) -> None:
    seen, name = path.stat(), f"{path}.{os.getpid()}.{time.strftime('%Y-%m-%d@%H:%M:%S')}~"
    write_atomically(Path(name), path.read_bytes(), seen.st_mode & 0o7777, (seen.st_uid, seen.st_gid))


def _serves(url: str, text: str) -> bool:
    # Few runs need it, and it is slow to import.
    from http.client import HTTPConnection, HTTPException  # noqa: PLC0415

    host, _slash, path = url.removeprefix("http://").partition("/")
    with contextlib.suppress(OSError, HTTPException), contextlib.closing(HTTPConnection(host, timeout=3)) as server:
        server.request("GET", f"/{path}")
        return text.encode() in server.getresponse().read()
    return False


def _wait_for(service: Service, steps: list[str]) -> None:
    if (port := service.port) and {"start", "restart"} & set(steps):
        deadline = time.monotonic() + systemd.START_SECONDS
        wait_until(lambda: listens("127.0.0.1", port), deadline, f"{service.name} listens on port {port}", 0.05)
    if (answers := service.answers) and not service.stop:
        wait_until(lambda: all(map(_serves, answers, answers.values())), time.monotonic() + 20, "it answers", 0.1)


class _Placement:
    """Corrects one thing after another, and collects the result."""

    def __init__(self, *, check_mode: bool) -> None:
        self.check_mode = check_mode
        self.outcome: Result = {"changed": False, "placed": [], "diff": [], "warnings": []}

    def _report(self, name: str, before: str, after: str) -> None:
        self.outcome["changed"] = True
        self.outcome["diff"].append({"before_header": name, "after_header": name, "before": before, "after": after})

    def account(self, account: Account) -> None:
        for argv in account_commands(account):
            self._report(argv[-1], "", " ".join(argv) + "\n")
            if not self.check_mode:
                output_of(argv, f"Could not set up the user {account.name}.", timeout=60)

    def programs(self, programs: Mapping[str, str]) -> None:
        # The action has made sure that this very code is the controller's.
        sources = read_sources(Path(__file__).parents[2])
        if (code := install_code(Releases(), sources, programs, check_mode=self.check_mode))["changed"]:
            self._report("programs", **code["diff"])

    def path(self, spec: FileSpec, file: File) -> None:
        if not (change := change_of(spec, file.state, file.block)):
            return
        if not self.check_mode:
            if file.validate and spec.content is not None:
                _validate(spec, file.validate)
            if file.backup and spec.path.is_file():
                _back_up(spec.path)
            change.apply()
        self.outcome["placed"].append(file.path)
        if file.secret:
            self._report(file.path, "", "secret, not shown\n")
        else:
            self._report(file.path, change.before.decode(errors="replace"), change.after.decode(errors="replace"))

    def certificate(self, pair: KeyPair, wanted: dict[str, Any]) -> str:
        """Return a public key if it needs a certificate."""
        if "signed" in wanted:
            pair.install(wanted["signed"])
        elif not pair.is_due(wanted):
            return ""
        elif not self.check_mode:
            return pair.draft()
        self.outcome["placed"].append(str(pair.certificate))
        self._report(str(pair.certificate), "", f"a new certificate for {', '.join(wanted['names'])}\n")
        return ""

    def service(self, service: Service) -> None:
        try:
            self._converge(service)
        except PghaError as error:
            if service.stop or not service.warning:
                raise
            self.outcome["warnings"].append(f"{service.warning} ({error.message})")
            self.outcome["changed"] = True

    def _converge(self, service: Service) -> None:
        name, unit = service.name, systemd.read_unit(run, service.name)
        # systemd does not always notice a unit file or a drop-in that has just changed.
        if any(path.startswith(f"/etc/systemd/system/{name}") for path in self.outcome["placed"]):
            unit = replace(unit, outdated=True)
        since = unit.state_changed if service.on_change == systemd.RELOADED else unit.started
        newer = systemd.newer_than(since, service.files) if unit.active else []
        if newer and service.on_change == "warned":
            self.outcome["warnings"].append(service.warning)
            newer = []
        if service.stop:
            # An enabled unit that is not active may be waiting for its automatic restart.
            steps = ["stop", "disable"] if unit.enabled else ["stop"] if unit.active else []
        else:
            steps = (systemd.steps_of if service.start else systemd.managed_steps_of)(unit, newer, service.on_change)
        if not steps:
            return
        before = "".join(f"{name} has not read {path}\n" for path in newer)
        self._report(name, before, "".join(f"systemctl {step} {name}\n" for step in steps))
        if not self.check_mode:
            systemd.apply_steps(run, name, steps)
            _wait_for(service, steps)


@acts
def place(
    *,
    account: Account | None = None,
    programs: Mapping[str, str] | None = None,
    files: Sequence[File] = (),
    services: Sequence[Service] = (),
    check_mode: bool,
) -> Result:
    """Handle everything, or all up to a certificate that the controller has to sign, which is the ``request``."""
    specs = [FileSpec.of(vars(file)) for file in files]
    placement = _Placement(check_mode=check_mode)
    for service in services:
        if service.stop:
            placement.service(service)
    if account:
        placement.account(account)
    if programs is not None:
        placement.programs(programs)
    for spec, file in zip(specs, files, strict=True):
        if file.state != "certificate":
            placement.path(spec, file)
        elif public_key := placement.certificate(KeyPair(spec), file.certificate):
            return {**placement.outcome, "request": {"path": file.path, "public_key": public_key}}
    for service in services:
        if not service.stop:
            placement.service(service)
    return placement.outcome
