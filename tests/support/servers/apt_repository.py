# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A signed apt repository with the layout of PGDG's, as a second source of packages for a lab."""

import base64
import hashlib
import re
import subprocess
import time
from collections.abc import Iterable
from pathlib import Path

from .lab import Server

PLACE = "/srv/pgdg"
VARIABLES = {
    "postgresql_packages_from": "pgdg",
    "postgresql_pgdg_mirror": f"file://{PLACE}",
    "postgresql_pgdg_key": f"{PLACE}/key.asc",
}
EXTENSION = "postgresql-15-lab"
"""A package that only this repository has."""


def _run(*argv: object, cwd: Path | None = None) -> str:
    return subprocess.run(list(map(str, argv)), cwd=cwd, capture_output=True, text=True, check=True).stdout


class Repository:
    """Offers the extension, and Debian's pgBackRest under a higher version. Its release is that of this machine."""

    def __init__(self, work: Path) -> None:
        self._work, self._top = work, work / "repository"
        self._gpg = ("gpg", "--batch", "--yes", "--homedir", work)
        (self._top / "pool").mkdir(parents=True)
        _run(*self._gpg, "--passphrase=", "--quick-generate-key", "lab@example.com", "ed25519", "sign")
        (self._top / "key.asc").write_text(_run(*self._gpg, "--export", "--armor"))
        _run("apt-get", "download", "pgbackrest", cwd=work)
        _run("dpkg-deb", "--raw-extract", next(work.glob("pgbackrest_*.deb")), work / "pgbackrest")
        (work / "extension/DEBIAN").mkdir(parents=True)
        control = f"Package: {EXTENSION}\nVersion: 1\nArchitecture: all\nMaintainer: lab\nDescription: empty\n"
        (work / "extension/DEBIAN/control").write_text(control)

    def publish(self, version: str, servers: Iterable[Server]) -> None:
        """Build both packages with this version, and copy the repository to each server."""
        index = ""
        for name in ("pgbackrest", "extension"):
            control, package = self._work / name / "DEBIAN/control", self._top / f"pool/{name}.deb"
            control.write_text(re.sub(r"(?m)^Version: .*", f"Version: {version}", control.read_text()))
            _run("dpkg-deb", "--build", "-Zgzip", self._work / name, package)
            digest, size = hashlib.sha256(package.read_bytes()).hexdigest(), package.stat().st_size
            index += f"{control.read_text().rstrip()}\nFilename: pool/{name}.deb\nSize: {size}\nSHA256: {digest}\n\n"
        architecture = _run("dpkg", "--print-architecture").strip()
        suite, packages = self._top / "dists/bookworm-pgdg", f"main/binary-{architecture}/Packages"
        (suite / packages).parent.mkdir(parents=True, exist_ok=True)
        (suite / packages).write_text(index)
        (suite / "Release").write_text(
            f"Suite: bookworm-pgdg\nComponents: main\nArchitectures: {architecture}\n"
            f"Date: {time.strftime('%a, %d %b %Y %H:%M:%S UTC', time.gmtime())}\n"
            f"SHA256:\n {hashlib.sha256(index.encode()).hexdigest()} {len(index.encode())} {packages}\n"
        )
        _run(*self._gpg, "--output", suite / "InRelease", "--clearsign", suite / "Release")
        _run("gpgconf", "--homedir", self._work, "--kill", "gpg-agent")
        _run("tar", "--create", "--file", self._work / "all.tar", "--directory", self._top, ".")
        packed = base64.b64encode((self._work / "all.tar").read_bytes()).decode()
        for server in servers:
            copied = server.ssh(f"mkdir -p {PLACE} && base64 -d | tar -xC {PLACE}", stdin=packed)
            assert copied.rc == 0, copied.stderr
