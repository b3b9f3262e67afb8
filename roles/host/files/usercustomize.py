# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Placed by pgha.cluster. Its playbooks, and nothing else, have Python read this when it starts (PYTHONPATH).

Ansible sends each module with its libraries as an archive of sources, and Python compiles each of them twice, for each
task: most of what a task takes. Here what was compiled once is kept, under the checksum of its source, so that what
runs is always what was sent. Arguments, and with them secrets, are no part of the archive. See docs/adr/bytecode.md.
"""

from __future__ import annotations

import atexit
import contextlib
import gc
import hashlib
import importlib.util
import marshal
import os
import sys
import zipimport
from pathlib import Path
from types import CodeType

KEPT = Path("/run/pgha-bytecode")
"""Only root can make it. In memory: no power cut leaves half of a file, and no disk that hangs or is full matters."""


def compiled(source: bytes, name: str) -> CodeType:
    """Return the code of a source; where none is kept or can be, it only takes longer."""
    how = importlib.util.MAGIC_NUMBER + f"{sys.flags.optimize} {name}\0".encode()
    path = KEPT / hashlib.sha256(how + source).hexdigest()
    with contextlib.suppress(OSError, EOFError, ValueError):
        kept: CodeType = marshal.loads(path.read_bytes())
        return kept
    code = compile(source, name, "exec", dont_inherit=True)
    # Root runs what stands there: nobody else may write it, whatever the mask. postgres reads it.
    mask = os.umask(0o022)
    with contextlib.suppress(OSError):
        KEPT.mkdir(exist_ok=True)
        draft = path.with_suffix(f".{os.getpid()}")
        draft.write_bytes(marshal.dumps(code))
        draft.replace(path)
    os.umask(mask)
    return code


class Payload(zipimport.zipimporter):
    """Imports from an archive of Ansible, which holds sources only."""

    def __init__(self, path: str) -> None:
        if "_payload.zip" not in path:
            raise ImportError("not an archive of Ansible")
        super().__init__(path)

    def _member(self, fullname: str) -> str:
        return self.prefix + fullname.rpartition(".")[2] + ("/__init__.py" if self.is_package(fullname) else ".py")

    def get_filename(self, fullname: str) -> str:
        """Return where a module is; Python's own compiles it for that."""
        return f"{self.archive}/{self._member(fullname)}"

    def get_code(self, fullname: str) -> CodeType:
        """Return a module's code, named without the archive, which has another name each time."""
        return compiled(self.get_data(self.get_filename(fullname)), self._member(fullname))


sys.path_hooks.insert(0, Payload)
# No search for garbage in a process that ends: a tenth of what a small task takes.
atexit.register(gc.freeze)
# Not for the programs that a module starts.
os.environ.pop("PYTHONPATH", None)
