# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program that the action ``_node`` sends to a host: finds the controller's code there, and calls one function.

It imports nothing of the collection at first. The action appends the line that calls :func:`main`.
"""

from __future__ import annotations

import base64
import contextlib
import fcntl
import hashlib
import importlib
import json
import os
import shutil
import sys
import tempfile
import time
import zlib
from pathlib import Path
from typing import Any

INSTALLED = Path("/usr/lib/pgha/current")
CACHE = Path("/run/pgha-code")
"""For a host that has another release or none. It is in memory, so check mode and a full disk do not matter."""
UNUSED_SECONDS = 24 * 3600
MARK = "pgha-result:"


def fingerprint(package: Path) -> str:
    """Return a digest of the names and contents of all source files. Raises OSError if one cannot be read."""
    digest = hashlib.sha256()
    for directory, subdirectories, names in os.walk(package):
        subdirectories[:] = sorted(set(subdirectories) - {"__pycache__"})
        for name in sorted(name for name in names if name.endswith(".py")):
            digest.update(f"{directory.removeprefix(str(package))}/{name}\0".encode())
            digest.update(Path(directory, name).read_bytes())
    return digest.hexdigest()[:12]


def _unpack(packed: str, root: Path) -> None:
    for name, text in json.loads(zlib.decompress(base64.b64decode(packed))).items():
        path = root / "pgha" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")


def _cache(packed: str, root: Path) -> None:
    """Store the code where every user can read it. Only root can."""
    CACHE.mkdir(exist_ok=True)
    with (CACHE / "lock").open("w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if fingerprint(root / "pgha") == root.name:
            return
        for old in CACHE.glob("*/"):
            if old == root or time.time() - old.stat().st_mtime > UNUSED_SECONDS:
                shutil.rmtree(old)
        with tempfile.TemporaryDirectory(dir=CACHE) as staged:
            _unpack(packed, Path(staged, "code"))
            Path(staged, "code").rename(root)


def _find(wanted: str) -> Path | None:
    for root in (INSTALLED.resolve(), CACHE / wanted):
        with contextlib.suppress(OSError):
            if fingerprint(root / "pgha") == wanted:
                return root
    return None


def _run(root: Path, request: dict[str, Any]) -> Any:
    sys.path.insert(0, str(root))
    sys.dont_write_bytecode = root.parent != CACHE
    importlib.import_module("pgha.common.system.environment").reset()
    return importlib.import_module("pgha.common.calls").call(request["call"], request["with"], request["context"])


def answer(request: dict[str, Any]) -> Any:
    """Return the result of the call, or None if the request must be repeated with its ``sources``."""
    if root := _find(request["fingerprint"]):
        return _run(root, request)
    if "sources" not in request:
        return None
    os.umask(0o022)
    with contextlib.suppress(OSError):
        _cache(request["sources"], CACHE / request["fingerprint"])
    if root := _find(request["fingerprint"]):
        return _run(root, request)
    with tempfile.TemporaryDirectory() as temporary:
        _unpack(request["sources"], Path(temporary))
        return _run(Path(temporary), request)


def _plain(value: Any) -> Any:
    return sorted(value) if isinstance(value, set | frozenset) else os.fspath(value)


def main(request: str) -> None:
    """Print the answer on a line of its own, and exit: a thread that hangs in a disk or a connection is not awaited."""
    # The user postgres cannot enter root's home directory.
    os.chdir("/")
    sys.stdout.write(f"\n{MARK}{json.dumps(answer(json.loads(request)), default=_plain)}\n")
    sys.stdout.flush()
    os._exit(0)
