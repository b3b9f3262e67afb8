# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries a node's configuration with the new version's binary. Runs as postgres.

This module util is private to the collection.
"""

from __future__ import annotations

import re
import tempfile
from dataclasses import replace
from pathlib import Path

from ..common.runner import run
from ..postgres.config import auto_conf
from . import switch
from .places import Upgrade

PRELOADED = ("shared_preload_libraries", "session_preload_libraries", "local_preload_libraries")


def _lacks(libraries: Path, name: str) -> bool:
    path = libraries / name.strip().strip('"').replace("$libdir", str(libraries))
    candidates = (path, libraries / "plugins" / path.name)
    return not any(Path(f"{candidate}{suffix}").is_file() for candidate in candidates for suffix in ("", ".so"))


def obstacles(upgrade: Upgrade) -> list[str]:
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
