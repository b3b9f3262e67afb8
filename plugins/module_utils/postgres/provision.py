# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy does to the local PostgreSQL besides placing files: data directory, start guard, reloads."""

from __future__ import annotations

import os
import re
import shutil
import time
from pathlib import Path

from ..common.calls import Result, acts, reads
from ..common.errors import UNCHANGED, PghaError
from ..common.files import FileSpec, sync, write_atomically
from ..common.runner import Runner, as_user, output_of, run
from ..common.system.hardware import MEMORY_LIMITS, memory_bytes
from ..common.system.host_probes import removes_ipc
from ..common.system.users import as_owner
from ..common.wait import wait_until
from . import conninfo, own_build, pgdata
from .config import inherited, plain, relocation, sizing
from .config.start_guard import PERMIT, PROGRAM, StartGuard
from .instance import Instance

STOP_SECONDS = 3600
LOGIND_FILE = Path("/etc/systemd/logind.conf.d/zz-pgha.conf")
"""The last file overrides the others."""


@reads
def inspect(*, instance: Instance, is_own_build: bool) -> Result:
    """Refuse programs that the cluster cannot run on, and a configuration that it cannot take over.

    Return which of :func:`copy_configuration` and :func:`keep_shared_memory` have something to do.
    """
    if is_own_build:
        own_build.verify(instance)
    if obstacle := relocation.obstacle(instance):
        raise PghaError(f"PostgreSQL cannot be set up on this node: {obstacle}. {UNCHANGED}")
    return {"moves_configuration": relocation.is_due(instance), "removes_ipc": _removes_ipc()}


def _removes_ipc() -> bool:
    """Read the configuration only if the default would do that."""
    argv = ["systemd-analyze", "cat-config", "systemd/logind.conf"]
    return removes_ipc("") and removes_ipc(run(argv, timeout=30).stdout)


@acts
def copy_configuration(*, instance: Instance, check_mode: bool) -> Result:
    """Copy the configuration of an adopted server out of its data directory, if it is there."""
    due = relocation.is_due(instance)
    if due and not check_mode:
        FileSpec(instance.config, instance.owner, instance.owner, 0o755, None).apply()
        as_owner(relocation.copy_out, instance)
    return {"changed": due}


@acts
def keep_shared_memory(*, check_mode: bool) -> Result:
    """Keep systemd-logind from deleting PostgreSQL's shared memory when the user postgres logs out."""
    due = _removes_ipc()
    if due and not check_mode:
        FileSpec(LOGIND_FILE.parent, "root", "root", 0o755, None).apply()
        write_atomically(LOGIND_FILE, "# Placed by pgha.cluster.\n[Login]\nRemoveIPC=no\n", 0o644)
        # This fails if it does not run. It then reads the file when it starts.
        run(["systemctl", "kill", "--kill-whom=main", "--signal=HUP", "systemd-logind.service"], timeout=30)
    return {"changed": due}


@acts
def take_over(*, instance: Instance) -> Result:
    """Stop a server that the operator has started, and remove the configuration that was copied out of its data."""
    was_running, moving = _is_running(instance), (instance.config / relocation.JOURNAL).exists()
    output_of(["systemctl", "stop", instance.unit], f"{instance.unit} did not stop.", timeout=STOP_SECONDS)
    # With the start guard in place, it is the cluster manager that has started it.
    if _is_running(instance) and plain.is_plain(instance.config):
        stop(instance)
    if moving:
        as_owner(relocation.remove_originals, instance)
    return {"changed": moving or was_running != _is_running(instance)}


def stop(instance: Instance, runner: Runner = run) -> None:
    """Shut a running server down cleanly."""
    argv = [instance.program("pg_ctl"), "stop", "-D", str(instance.data), "--mode=fast", f"--timeout={STOP_SECONDS}"]
    output_of(argv, "PostgreSQL did not stop.", timeout=STOP_SECONDS + 30, runner=as_user(runner, instance.owner))


def _disk(storage: Path) -> int:
    if storage.is_block_device():
        with storage.open("rb") as device:
            return device.seek(0, os.SEEK_END)
    return shutil.disk_usage(next(one for one in (storage, *storage.parents) if one.exists())).total


@reads
def read_capacity(*, storage: Path, settings_file: Path, adopted: bool = False) -> Result:
    """Return the ``capacity`` from which settings are sized, and the file of those that all nodes have ``inherited``.

    :param storage: the directory or block device of the WAL. A directory need not exist yet.
    :param settings_file: has the sized settings.
    :param adopted: the cluster starts from the existing server on this node.
    """
    capacity = {
        "memory": memory_bytes(MEMORY_LIMITS),
        "cores": len(os.sched_getaffinity(0)),
        "disk": _disk(storage),
        "settings": sizing.parse(settings_file.read_text(encoding="utf-8") if settings_file.is_file() else ""),
    }
    config = settings_file.parent.parent
    # In check mode, a configuration in the data directory has not been copied here.
    read = inherited.of_adopted if adopted and (config / relocation.MAIN).exists() else inherited.read
    return {"capacity": capacity, "inherited": read(config)}


def _initialise(data: Path, initdb: list[str]) -> None:
    if data.exists() and {entry.name for entry in data.iterdir()} - {"PG_VERSION"}:
        raise PghaError(f"{data} has no pg_control, but it is not empty. It was not changed.")
    # Otherwise a power failure could leave a partial data directory, which later runs would take for a cluster.
    draft = Path(f"{data}.pgha-initdb")
    if draft.exists():
        shutil.rmtree(draft)
    output_of([*initdb, f"--pgdata={draft}"], f"initdb failed for {data}.", timeout=3600)
    (data / "PG_VERSION").unlink(missing_ok=True)
    draft.rename(data)
    sync(data.parent)


@acts
def initialise(*, path: Path, initdb: list[str], check_mode: bool) -> Result:
    """Run this initdb command, unless there is a cluster. Has to run as postgres. Never changes existing data."""
    missing = not (path / "global/pg_control").exists()
    if missing and not check_mode:
        _initialise(path, initdb)
    return {"changed": missing}


@acts
def create_placeholder(*, path: Path, version: str, check_mode: bool) -> Result:
    """Create a data directory that has only PG_VERSION, unless there is one."""
    placeholder = (
        FileSpec(path, "postgres", "postgres", 0o700, None),
        FileSpec(path / "PG_VERSION", "postgres", "postgres", 0o600, f"{version}\n".encode(), force=False),
    )
    differing = [spec for spec in placeholder if not spec.matches()]
    for spec in () if check_mode else differing:
        spec.apply()
    return {"changed": bool(differing)}


@acts
def guard_start(
    *,
    config_directory: Path,
    data_directory: Path,
    permit: Path = PERMIT,
    program: Path = PROGRAM,
    bound: bool = True,
    check_mode: bool,
) -> Result:
    """Keep PostgreSQL from starting without the start permit. A running server needs no restart and no reload.

    :param bound: a running server reads these files, and so needs the permit. Under Patroni it does not.
    """
    guard = StartGuard(config_directory, data_directory, permit, program, bound=bound)
    gaps = list(guard.gaps())
    if not check_mode:
        try:
            for gap in gaps:
                gap.close()
        except OSError as refused:
            raise PghaError("The start guard cannot be written.", said=str(refused)) from refused
        if left := [gap.text for gap in guard.gaps()]:
            raise PghaError("The start guard is not in effect.", said="; ".join(left))
    fixed = [gap.text for gap in gaps]
    return {
        "changed": bool(gaps),
        "fixed": fixed,
        "diff": {"before": "".join(f"{one}\n" for one in fixed), "after": ""},
    }


@acts
def set_standby_timeouts(
    *, instance: Instance, options: str, file: Path | None = None, only_longer: bool = False, check_mode: bool
) -> Result:
    """Change libpq parameters in the primary_conninfo of a running standby. Its WAL receiver reconnects.

    :param file: also stores them here, for the standby's next start.
    :param only_longer: change nothing where that would shorten the connection's wal_sender_timeout.
    """
    stored = file is not None and conninfo.store(file, options, only_longer=only_longer, check=check_mode)
    reconnected = conninfo.apply(instance, options, only_longer=only_longer, check=check_mode)
    return {"changed": stored or reconnected, "reconnected": reconnected}


def _is_running(instance: Instance) -> bool:
    return instance.data.exists() and pgdata.postmaster_pid(instance.data) is not None


@acts
def reload(*, instance: Instance) -> Result:
    """Make the server read its configuration files, if it runs."""
    if not _is_running(instance):
        return {}
    argv = [instance.program("pg_ctl"), "reload", "-D", instance.data_directory]
    output_of(argv, "PostgreSQL was not reloaded.", timeout=60, runner=as_user(run, instance.owner))
    return {"changed": True}


@acts
def wait_until_stopped(*, instance: Instance, seconds: int) -> Result:
    """Wait until the postmaster has exited."""
    wait_until(lambda: not _is_running(instance), time.monotonic() + seconds, "PostgreSQL has stopped", 0.1)
    return {}


def _is_enabled(unit: str) -> str:
    argv = ["systemctl", "is-enabled", unit]
    # 1: it is not.
    if (done := run(argv, timeout=60)).rc not in (0, 1):
        raise PghaError(f"Could not query the systemd unit {unit}.", ran=argv, said=done.stderr or done.stdout)
    return done.stdout.strip()


@acts
def enable_other_instances(*, own: str, directory: Path = Path("/etc/postgresql"), check_mode: bool) -> Result:
    """Enable the unit of each other instance that postgresql.service starts at boot, before that is disabled.

    :param own: the label of the cluster's instance, such as ``15-main``.
    """
    if _is_enabled("postgresql.service") == "disabled":
        return {"enabled": []}
    starting = (path for path in directory.rglob("start.conf") if re.search(rb"(?m)^auto", path.read_bytes()))
    labels = {"-".join(path.parent.relative_to(directory).parts) for path in starting} - {own}
    units = [unit for label in sorted(labels) if _is_enabled(unit := f"postgresql@{label}.service") != "enabled"]
    for unit in () if check_mode else units:
        output_of(["systemctl", "enable", unit], f"Could not enable {unit}.", timeout=60)
    return {"changed": bool(units), "enabled": units}
