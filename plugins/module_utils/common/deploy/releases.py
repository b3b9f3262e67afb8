# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Our Python code on a node: one directory per release, and a symbolic link that selects the current one.

See docs/adr/versioned-install.md.
"""

from __future__ import annotations

import base64
import compileall
import hashlib
import json
import os
import py_compile
import shutil
import zlib
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Any

from ..errors import PghaError
from ..files import FileSpec, sync

ROOT = Path("/usr/lib/pgha")
PACKAGE = "pgha"
LAUNCHER = """\
#!/usr/bin/python3 -I
# Installed by pgha.cluster. Runs {module} from the current release.
import os
import sys

# Resolved once, so that a deploy cannot change the release under a running process.
sys.path.insert(0, os.path.realpath({current!r}))
sys.dont_write_bytecode = True
# A service has the environment of its unit.
if "INVOCATION_ID" not in os.environ:
    from pgha.common.system.environment import reset

    reset()

from {module} import main

sys.exit(main(sys.argv[1:]))
"""

Sources = Mapping[str, str]
"""The text of each file, by its path below the package."""


def read_sources(module_utils: Path) -> Sources:
    """Return all source files."""
    paths = [path for path in module_utils.rglob("*.py") if path.is_file()]
    return {str(path.relative_to(module_utils)): path.read_text(encoding="utf-8") for path in paths}


def pack(sources: Sources) -> str:
    """Return the files as one string."""
    return base64.b64encode(zlib.compress(json.dumps(sources).encode())).decode()


def digest(sources: Sources) -> str:
    """Return the name of a release. Only content counts, so a fresh checkout of the same code changes nothing."""
    return hashlib.sha256(json.dumps(sources, sort_keys=True).encode()).hexdigest()[:12]


@dataclass(frozen=True)
class Releases:
    """The releases below one directory."""

    root: Path = ROOT

    @property
    def link(self) -> Path:
        """The symbolic link to the current release."""
        return self.root / "current"

    @property
    def directory(self) -> Path:
        """The directory of all releases."""
        return self.root / "releases"

    def current(self) -> str:
        """Return the name of the current release, or an empty string."""
        return self.link.readlink().name if self.link.is_symlink() else ""

    def is_current(self, sources: Sources) -> bool:
        """Tell whether the current release has exactly these files, readable by all and writable only by the owner."""
        package = self.link / PACKAGE
        if {str(path.relative_to(package)) for path in package.rglob("*.py")} != set(sources):
            return False
        return all(
            (package / name).read_bytes() == text.encode() and (package / name).stat().st_mode & 0o7777 == 0o644
            for name, text in sources.items()
        )

    def install(self, sources: Sources) -> None:
        """Make the files the current release. If this is interrupted, the link still selects a complete release."""
        previous = self.current()
        names = (digest(sources) + (f".{number}" if number else "") for number in count())
        # A directory of that name may be incomplete, edited or in use, so it is never reused.
        release = next(self.directory / name for name in names if not (self.directory / name).exists())
        umask = os.umask(0o022)
        try:
            _write_release(release, sources)
        except BaseException:
            shutil.rmtree(release, ignore_errors=True)
            raise
        finally:
            os.umask(umask)
        staged = self.root / ".current"
        staged.unlink(missing_ok=True)
        staged.symlink_to(release.relative_to(self.root))
        staged.replace(self.link)
        sync(self.root)
        # Daemons run from the previous release until the deploy restarts them.
        for old in self.directory.iterdir():
            if old.name not in (release.name, previous):
                shutil.rmtree(old)

    def launcher(self, path: Path, module: str, sources: Sources) -> FileSpec:
        """Return a script that runs the function ``main`` of a module of the current release.

        :raises PghaError: the release has no such module.
        """
        if module.replace(".", "/") + ".py" not in sources:
            raise PghaError(f"Cannot install {path}: the code for nodes has no module {module}.")
        text = LAUNCHER.format(module=f"{PACKAGE}.{module}", current=str(self.link))
        return FileSpec(path=path, owner="root", group="root", mode=0o755, content=text.encode())


def install_code(
    releases: Releases, sources: Sources, programs: Mapping[str, str], *, check_mode: bool
) -> dict[str, Any]:
    """Install the release, then the launchers that need it. ``programs`` has the module of each by its path."""
    launchers = [releases.launcher(Path(path), module, sources) for path, module in programs.items()]
    launchers = [launcher for launcher in launchers if not launcher.matches()]
    before, outdated = releases.current(), not releases.is_current(sources)
    if not check_mode:
        if outdated:
            releases.install(sources)
        for launcher in launchers:
            launcher.path.parent.mkdir(mode=0o755, exist_ok=True)
            launcher.apply()
    after = digest(sources) if outdated and check_mode else releases.current()
    return {
        "changed": outdated or bool(launchers),
        "release": after,
        "diff": {
            "before": f"release {before or 'none'}\n",
            "after": f"release {after}\n" + "".join(f"install {launcher.path}\n" for launcher in launchers),
        },
    }


def _write_release(release: Path, sources: Sources) -> None:
    for name, text in sources.items():
        path = release / PACKAGE / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    # Unprivileged programs cannot cache bytecode here, and keepalived starts pgha-agent every second.
    if not compileall.compile_dir(release, quiet=2, invalidation_mode=py_compile.PycInvalidationMode.CHECKED_HASH):
        raise PghaError(
            f"The Python of this node cannot compile the code in {release}. The current release is unchanged.",
            next_step="check that the node has Python 3.11 or newer and free disk space",
        )
    # After a power cut, the link must not select files that never reached the disk.
    for path in (*release.rglob("*"), release, release.parent):
        sync(path)
