# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a process that a login or sudo has started behave like a service. See docs/adr/inherit-nothing.md."""

from __future__ import annotations

import os

PREFIXES = ("PG", "PSQL", "ETCD", "PATRONI", "LANG", "LC_", "LOCPATH", "TMP", "TEMP")
"""Of the variables that PostgreSQL's tools, pgBackRest, etcd, Patroni and the C library read."""
PATH = ("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin")


def reset(*kept: str) -> None:
    """Replace the umask, the locale and the variables of the host, for this process and all that it starts."""
    os.umask(0o022)
    for name in os.environ.keys() - kept:
        if name.startswith(PREFIXES) or name.lower().endswith("_proxy"):
            del os.environ[name]
    path = dict.fromkeys((*os.environ.get("PATH", "").split(":"), *PATH))
    os.environ.update(LANG="C.UTF-8", PATH=":".join(filter(None, path)))
