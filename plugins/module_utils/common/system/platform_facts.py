# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform facts that the roles need, in a tenth of the time of Ansible's ``setup``.

Its constants are all that Python knows of the distributions. The roles' part is in roles/common/vars/debian.yml.

It also has to import on a Python that it refuses.
"""

from __future__ import annotations

import contextlib
import socket
import sys
from pathlib import Path

from ..calls import Result, reads
from ..errors import UNCHANGED, PghaError

PYTHON = (3, 11)
OS_RELEASE = Path("/etc/os-release")
DISTRIBUTIONS = {"debian": "Debian", "ubuntu": "Ubuntu"}
FAMILY = "Debian"
TESTED = ("Debian 12", "Debian 13")
FULL_KERNELS = "linux-image-amd64 on Debian, linux-image-generic on Ubuntu"


def _os_release() -> dict[str, str]:
    with contextlib.suppress(OSError):
        pairs = (line.partition("=") for line in OS_RELEASE.read_text(encoding="utf-8").splitlines())
        return {key: value.strip('"') for key, _equals, value in pairs}
    return {}


@reads
def read() -> Result:
    """Return the facts of a numbered release of Debian or Ubuntu. Only ``setup`` knows how Ansible names the others."""
    if sys.version_info < PYTHON:
        raise PghaError(
            f"{socket.gethostname()} has Python {sys.version_info[0]}.{sys.version_info[1]}, and pgha.cluster needs "
            f"3.11 or newer, as in Debian 12 and Ubuntu 24.04. {UNCHANGED}"
        )
    release = _os_release()
    if release.get("ID") not in DISTRIBUTIONS or not {"VERSION_ID", "VERSION_CODENAME"} <= release.keys():
        return {"recognised": False}
    facts = {
        "ansible_os_family": FAMILY,
        "ansible_distribution": DISTRIBUTIONS[release["ID"]],
        "ansible_distribution_version": release["VERSION_ID"],
        "ansible_distribution_major_version": release["VERSION_ID"].partition(".")[0],
        "ansible_distribution_release": release["VERSION_CODENAME"],
    }
    return {"recognised": True, "ansible_facts": facts}
