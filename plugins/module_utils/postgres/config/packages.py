# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Debian packages that belong to one major version of PostgreSQL."""

from __future__ import annotations

import re
from collections.abc import Collection

from ...common.runner import Runner

NAME = re.compile(r"[a-z0-9][a-z0-9+.-]*[a-z0-9+]")
"""Without the suffixes, wildcards and paths that apt would interpret."""
_VERSION = re.compile(r"(postgresql-(?:[a-z][a-z0-9]*-)*)(\d\d)(?=-|$)")


def for_version(name: str, version: str) -> str:
    """Return the name of the same package for another major version."""
    return _VERSION.sub(lambda found: found[1] + version, name, count=1)


def installed(runner: Runner, version: str, further: Collection[str]) -> dict[str, str]:
    """Return the version of each package that is built for this major version, or is named in ``further``."""
    argv = ["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Package} ${Version}\\n"]
    rows = (line.split() for line in runner(argv, timeout=60).stdout.splitlines() if line.startswith("installed "))
    return {
        name: release
        for _status, name, release in rows
        if name in further or ((found := _VERSION.search(name)) and found[2] == version)
    }
