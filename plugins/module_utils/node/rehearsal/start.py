# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Would PostgreSQL start with the files on disk? PostgreSQL itself answers, on an empty stand-in for its data."""

from __future__ import annotations

import os
import pwd
import re
import shlex
import shutil
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ...common.runner import Runner, as_user
from ...common.system import hardware
from ...common.system.users import OWNER, acting_as
from ...common.text.redaction import redacted
from ...model.rehearsal import PROMOTION, RESTART, Obstacle
from ...postgres import pgdata
from ...postgres.config import auto_conf
from ...postgres.config.conf_lines import Line, in_effect
from ...postgres.config.setting_rules import OWNED, OWNED_BY_AGENT, word
from ..config import NodeConfig

SCRATCH = "/run"
TRIAL_SECONDS, MOST_SUSPECTS = 10.0, 60
NEEDED = (
    "port", "listen_addresses", "ssl", "hot_standby", "wal_level", "hba_file", "unix_socket_directories",
    *OWNED_BY_AGENT,
)  # fmt: skip
"""With other values PostgreSQL starts, and is of no use to the cluster."""
_NOT_RELOADED = re.compile("syntax error|unrecognized configuration parameter|could not open configuration")
"""With such an error a reload changes nothing, and both a promotion and the loss of a standby need one."""
_MESSAGE = re.compile(r"(?m)\b(?:LOG|ERROR|FATAL): +(?:[0-9A-Z]{5}: )?(.*?)(?: in file \".*)?$")


def _lacking_memory(needed: int, lines: Sequence[Line]) -> str:
    huge = in_effect(lines).get("huge_pages")
    if huge and word(huge.value) == "on" and (reserved := hardware.huge_page_bytes() // 2**20) < needed:
        return f"PostgreSQL needs {needed} MB of huge pages, and the node has {reserved} MB"
    memory = hardware.memory_bytes() // 2**20
    return f"PostgreSQL needs {needed} MB of shared memory, and the node has {memory} MB" if needed >= memory else ""


def trial(config: NodeConfig, lines: Sequence[Line], runner: Runner) -> str:
    """Return why PostgreSQL would not start with these lines.

    To compute its memory, it also checks the settings against each other, and loads its libraries and its key.
    """
    data = config.instance.data
    with tempfile.TemporaryDirectory(prefix="pgha-rehearsal-", dir=SCRATCH) as name:
        own, has_data = Path(name), pgdata.has_data(data)
        (own / "postgresql.conf").write_text("".join(f"{line.text}\n" for line in lines), "utf-8", "surrogateescape")
        (own / auto_conf.NAME).touch()
        (own / "global").mkdir()
        # Files that a setting may name by a relative path.
        beside = [path for path in data.iterdir() if path.is_file()] if has_data else []
        for path in (*beside, data / "global/pg_control") if has_data else ():
            if not path.name.startswith(("postmaster.", "postgresql.")):
                (own / path.relative_to(data)).symlink_to(path)
        for path in (own / "postgresql.conf", own / auto_conf.NAME, own / "global", own):
            shutil.chown(path, OWNER)
        argv = [
            str(config.instance.binaries / "postgres"),
            "-C",
            "shared_memory_size" if has_data else "port",
            "-D",
            name,
        ]
        argv += [f"--data_directory={name}", "--external_pid_file=", "--log_destination=stderr"]
        done = as_user(runner, OWNER)(["env", "--chdir=/", *argv], timeout=TRIAL_SECONDS)
    if done.rc == 0:
        return _lacking_memory(int(done.stdout.split()[-1]), lines) if has_data else ""
    found = _MESSAGE.search(done.stderr)
    said = found[1] if found else done.stderr.strip().partition("\n")[0] or f"postgres has exited with {done.rc}"
    return redacted(said.replace(name, str(data)), ())


def _disable(config: NodeConfig, line: Line) -> str:
    # ALTER SYSTEM renumbers the lines.
    where = f"/^{line.name} *=/I" if line.file.name == auto_conf.NAME and line.name else line.number
    return f"on {config.name}: sed -i '{where}s/^/#/' {shlex.quote(str(line.file))}"


def _kind(error: str) -> str:
    return re.sub(r"\d+", "", error)


def configuration(config: NodeConfig, lines: Sequence[Line], runner: Runner) -> Iterator[Obstacle]:
    """Try the configuration. After an error, find the operator's line without which that does not occur."""
    # Twice, because the server may just have been writing its control file.
    if not (trial(config, lines, runner) and (error := trial(config, lines, runner))):
        return
    operation = PROMOTION if _NOT_RELOADED.search(error) else RESTART
    suspects = [line for line in reversed(lines) if not line.is_ours and line.name != "data_directory"]
    for line in sorted(suspects, key=lambda line: line.name not in error)[:MOST_SUSPECTS]:
        if _kind(trial(config, [other for other in lines if other is not line], runner)) != _kind(error):
            yield Obstacle(
                operation, f"{error} ({line.name or 'line'} in {line.file}:{line.number})", _disable(config, line)
            )
            return
    yield Obstacle(operation, error)


def overrides(config: NodeConfig, lines: Sequence[Line]) -> Iterator[Obstacle]:
    """Find the operator's values for settings that the cluster depends on."""
    owned = OWNED | (OWNED_BY_AGENT if config.agent else {})
    ours = {(line.name, line.value) for line in lines if line.is_ours}
    for name, line in in_effect(lines).items():
        packaged = name == "external_pid_file" and line.file.name == "postgresql.conf"
        if (
            name in NEEDED
            and name in owned
            and not packaged
            and (name, line.value) not in ours
            and not owned[name][0](line.value)
        ):
            cause = f"{name} is {line.value or 'empty'} in {line.file}: {owned[name][1]}"
            yield Obstacle(RESTART, cause, _disable(config, line), name)


def _denied(path: Path, mode: int) -> tuple[str, str] | None:
    """Return why PostgreSQL's user cannot use a path, and the command against that."""
    with acting_as(OWNER):
        if os.access(path, mode, effective_ids=True):
            return None
        closed = [one for one in reversed(path.resolve().parents) if not os.access(one, os.X_OK, effective_ids=True)]
    quoted = shlex.quote(str(path))
    if not path.exists():
        return f"{path} is missing", f"install -d -o {OWNER} -g {OWNER} -m 700 {quoted}"
    if closed:
        return f"{OWNER} cannot enter {closed[0]}", f"chmod a+x {shlex.quote(str(closed[0]))}"
    if mode & os.W_OK and not os.access(path, os.W_OK):
        return f"not even root can write {path}", f"chattr -i {quoted}"
    return (
        f"{OWNER} cannot {'write' if mode & os.W_OK else 'read'} {path}",
        f"chown {OWNER} {quoted} && chmod u+rwX {quoted}",
    )


def unreadable(config: NodeConfig, error: OSError) -> Obstacle:
    """Explain why the configuration could not be read."""
    path = Path(error.filename or config.instance.config_directory)
    if path.exists() and (denied := _denied(path, os.R_OK)):
        return Obstacle(PROMOTION, denied[0], f"on {config.name}: {denied[1]}")
    return Obstacle(PROMOTION, f"{path} cannot be read: {error.strerror}")


def _places(config: NodeConfig, values: Mapping[str, str]) -> Iterator[tuple[str, Path, int, bool]]:
    """Yield the operation, a path, how it uses that, and whether a deploy sets its owner and mode."""
    data, use = config.instance.data, os.R_OK | os.W_OK
    if pgdata.has_data(data):
        yield from ((PROMOTION, path, use | os.X_OK, False) for path in (data, data / "pg_wal"))
        yield from ((RESTART, link, use | os.X_OK, False) for link in data.glob("pg_tblspc/*") if link.exists())
        if config.agent and (data / auto_conf.NAME).exists():
            yield PROMOTION, data / auto_conf.NAME, use, False
        if word(values.get("logging_collector")) == "on":
            directory = data / values.get("log_directory", "log")
            # PostgreSQL creates a missing one if it may.
            if directory.exists() or _denied(directory.parent, os.W_OK):
                yield RESTART, directory, os.W_OK | os.X_OK, False
    if config.streaming and not (config.agent or config.patroni):
        yield from (
            (PROMOTION, path, use | os.X_OK, True)
            for path in [Path(config.instance.resource_directory)]
            if path.exists()
        )
    if Path(config.instance.log_file).exists() and not config.patroni:
        yield RESTART, Path(config.instance.log_file), os.W_OK, True
    yield from ((RESTART, data / values[name], os.R_OK, True) for name in ("hba_file",) if name in values)
    for socket in values.get("unix_socket_directories", config.instance.socket_directory).split(","):
        if (name := socket.strip().strip('"')).startswith("/"):
            yield RESTART, Path(name), os.W_OK | os.X_OK, False


def permissions(config: NodeConfig, lines: Sequence[Line]) -> Iterator[Obstacle]:
    """Check the files and directories that PostgreSQL opens only at a start or a promotion."""
    data = config.instance.data
    if pgdata.has_data(data) and (data.stat().st_mode & 0o027 or data.stat().st_uid != pwd.getpwnam(OWNER).pw_uid):
        yield Obstacle(RESTART, f"{data} must belong to {OWNER}, with the mode 0700 or 0750")
    for operation, path, mode, ours in _places(config, {name: line.value for name, line in in_effect(lines).items()}):
        if denied := _denied(path, mode):
            deploy = ours and denied[1].startswith(("chown", "install"))
            yield Obstacle(operation, denied[0], "" if deploy else f"on {config.name}: {denied[1]}")
