# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node must be like before an upgrade. Runs as root."""

from __future__ import annotations

import re
import shutil
import tempfile
from collections.abc import Iterable
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.runner import run
from ..common.system.users import OWNER, as_owner
from ..postgres import pgdata
from ..postgres.config import auto_conf
from ..postgres.instance import Instance
from ..postgres.wal import wal_directory
from . import catalogs, link, stale, switch
from .places import Upgrade

UNCHANGED = "The cluster is unchanged."
PRELOADED = ("shared_preload_libraries", "session_preload_libraries", "local_preload_libraries")


def running(deployed: Instance, new: Instance) -> dict[str, Any]:
    """Describe the deployed server: its ``role``, its ``places``, and for a primary its contents."""
    data = deployed.data
    pid = pgdata.postmaster_pid(data)
    if pid is None:
        return {"role": "stopped"}
    port = int((data / "postmaster.pid").read_text(encoding="utf-8").splitlines()[3])
    program = Path(str(Path(f"/proc/{pid}/exe").readlink()).removesuffix(" (deleted)"))
    # The settings files name the programs as the inventory does, which may be through a symbolic link.
    binaries = deployed.binaries if deployed.binaries.resolve() == program.parent else program.parent
    instance = replace(deployed, bin_directory=str(binaries), port=port)
    standby, config = as_owner(catalogs.ask, instance, "SELECT pg_is_in_recovery(), current_setting('config_file')")[0]
    instance = replace(instance, version=pgdata.data_version(data) or 0, config_directory=str(Path(config).parent))
    found = {"role": "standby" if standby else "primary", "places": asdict(instance)}
    if standby:
        return found
    repairs = as_owner(stale.plan, instance.login(), new.version) if instance.version < new.version else []
    return found | as_owner(catalogs.survey, instance) | {"repairs": repairs}


def _refuse_missing(new: Instance, extensions: Iterable[str]) -> None:
    shared = Path(run([new.program("pg_config"), "--sharedir"], timeout=20).stdout.strip())
    if missing := [name for name in extensions if not (shared / "extension" / f"{name}.control").exists()]:
        raise PghaError(
            f"PostgreSQL {new.version} on this node lacks the extensions {', '.join(missing)}. {UNCHANGED}",
            next_step=f"install them (the packages are postgresql-{new.version}-...) on every node, and run this again",
        )


def _refuse_layout(upgrade: Upgrade) -> None:
    old, new = upgrade.old, upgrade.new
    taken = [upgrade.retired, *link.new_tablespaces(upgrade)]
    taken += [new.data] if new.data != old.data and not pgdata.is_placeholder(new.data) else []
    if existing := [str(one) for one in taken if one.exists()]:
        raise PghaError(f"{existing[0]} is in the way. {UNCHANGED}", next_step="find out whose it is, and move it away")
    if old.data.is_symlink() or old.data.is_mount() or wal_directory.is_mounted(old.data):
        raise PghaError(
            f"{old.data} cannot be renamed: it is a link, or it or its pg_wal is a mount point. {UNCHANGED}"
        )
    nearest = next(one for one in new.data.parents if one.exists())
    if nearest.stat().st_dev != old.data.stat().st_dev:
        raise PghaError(
            f"{new.data} is on another file system than {old.data}, so the files cannot be linked. {UNCHANGED}",
            next_step=f"keep the path: set postgresql_data_directory: {old.data}",
        )


def _lacks(libraries: Path, name: str) -> bool:
    path = libraries / name.strip().strip('"').replace("$libdir", str(libraries))
    candidates = (path, libraries / "plugins" / path.name)
    return not any(Path(f"{candidate}{suffix}").is_file() for candidate in candidates for suffix in ("", ".so"))


def setting_obstacles(upgrade: Upgrade) -> list[str]:
    """Return what would keep the new version from starting: settings, also from ALTER SYSTEM, and libraries."""
    old, new = upgrade.old, upgrade.new
    libraries = Path(run([new.program("pg_config"), "--pkglibdir"], timeout=20).stdout.strip())
    with tempfile.TemporaryDirectory(prefix="pgha-") as name:
        place = Path(name)
        switch.copy_configuration(Upgrade(old, replace(new, config_directory=str(place / "config"))))
        (place / "postgresql.auto.conf").write_text(upgrade.repoint(auto_conf.read(old.data)), encoding="utf-8")
        argv = [new.program("postgres"), "-D", name, "-c", f"data_directory={name}"]
        argv += ["-c", f"config_file={place}/config/postgresql.conf", "-C"]
        found = []
        for setting in PRELOADED:
            done = run([*argv, setting], timeout=60)
            if done.rc != 0:
                said = done.stderr.replace(f"{place}/config", str(old.config)).replace(name, str(old.data))
                return re.findall(r"(?m)LOG: +(.*)$", said) or [said.strip()]
            wanted = filter(str.strip, done.stdout.split(","))
            found += [
                f"the library {library.strip()} in {setting} is missing"
                for library in wanted
                if _lacks(libraries, library)
            ]
    return found


def check(upgrade: Upgrade, role: str, extensions: Iterable[str], *, accept_collations: bool) -> list[str]:
    """Check one node, on the primary with pg_upgrade; return the warnings."""
    new = upgrade.new
    _refuse_missing(new, extensions)
    if (new.config / "postgresql.conf").exists():
        raise PghaError(
            f"{new.config} holds the configuration of another instance. {UNCHANGED}",
            next_step="move it away; or, if you have set postgresql_config_directory, give the new version its own",
        )
    if obstacles := as_owner(setting_obstacles, upgrade):
        raise PghaError(
            f"PostgreSQL {new.version} would not start on this node: {'; '.join(obstacles)}. {UNCHANGED}",
            next_step="install the library, or remove the setting from the inventory or with ALTER SYSTEM RESET",
        )
    if role == "passive":
        return []
    _refuse_layout(upgrade)
    if not new.data.parent.exists():
        new.data.parent.mkdir(mode=0o755, parents=True)
        shutil.chown(new.data.parent, OWNER, OWNER)
    changed, said = as_owner(link.check, upgrade) if role == "primary" else ([], [])
    if changed and not accept_collations:
        as_owner(link.undo, upgrade)
        raise PghaError(
            f"The sorting rules change for {'; '.join(changed)}. {UNCHANGED}",
            next_step="add -e pgha_accept=collation_mismatch. The upgrade then rebuilds the text indexes, the unique "
            "ones during the pause; you have to reload any table that is partitioned by a range of text",
        )
    return [f"After the upgrade, reload partitions that use {one}, and refresh its version." for one in changed] + said
