# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the roles read of a host, so that they can skip what is already done, and its kernel settings."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from pathlib import Path

from ..calls import BOOLEANS, Result, acts, reads
from ..errors import PghaError
from ..files import write_atomically
from ..runner import output_of, run
from ..system import host

SECONDS = 60
LINKS = Path("/run/systemd/netif/links")
"""The state files of systemd-networkd, one per interface; empty if it is not running."""
NETWORK_SETTING = Path("/proc/sys/net/ipv4/tcp_retries2")
# Exactly what ansible.builtin.apt writes for our roles. Its presence alone proves nothing: container images have it
# too.
DENY_ALL_POLICY = "#!/bin/sh\nexit 101\n"


def _output(argv: list[str]) -> str:
    return output_of(argv, "Could not query the state of the host.", timeout=SECONDS, runner=run)


def _any(pattern: str) -> bool:
    place = Path(pattern)
    return any(place.parent.glob(place.name))


def _networks(moving: Sequence[str]) -> list[str]:
    links = {int(one.name): one.read_text(errors="replace") for one in LINKS.glob("[0-9]*")} if moving else {}
    if not links:
        return []
    return host.network_files(links, _output(["ip", "-json", "address", "show"]), list(moving))


@reads
def read(
    *,
    list_packages: list[str],
    package_lists: str,
    package_journal: str,
    start_policy: Path,
    filter_probe: list[str],
    moving: Sequence[str] = (),
) -> Result:
    """Return packages and services as one string each, because facts are copied for every later task.

    :param list_packages: a command that prints ``status:name``.
    :param package_lists: a pattern for the lists of available packages. apt considers an empty directory up to date.
    :param package_journal: a pattern for the files that only an interrupted installation leaves.
    :param start_policy: keeps packages from starting services. It is ``barred`` if such an installation has left it.
    :param filter_probe: a command that changes nothing, and succeeds if the kernel can filter packets.
    :param moving: the VIPs. ``networks`` are the files of systemd-networkd for their interfaces.
    """
    interrupted = _any(package_journal)
    denies = start_policy.is_file() and start_policy.read_text(errors="replace") == DENY_ALL_POLICY
    return {
        "installed": " ".join(host.installed(_output(list_packages))),
        "running": " ".join(host.running(_output(list(host.SHOW_SERVICES)))),
        "lists": _any(package_lists),
        "interrupted": interrupted,
        "barred": interrupted and denies,
        "filters": Path(filter_probe[0]).exists() and run(filter_probe, timeout=SECONDS).rc == 0,
        "networks": _networks(moving),
        "network_settings_writable": os.access(NETWORK_SETTING, os.W_OK),
        "process_group": host.sees_processes(Path("/proc/mounts").read_text(encoding="utf-8", errors="replace")),
    }


@reads
def find(*, directory: Path, pattern: str, line: str = "") -> Result:
    """Return the ``paths`` of the files that match a glob pattern, and have a line that begins with an expression."""
    files = (path for path in sorted(directory.glob(pattern)) if path.is_file())
    wanted = re.compile(f"^(?:{line})", re.MULTILINE)
    return {"paths": [str(path) for path in files if not line or wanted.search(path.read_text(errors="replace"))]}


def _with_setting(text: str, name: str, value: str) -> str:
    changed, found = re.subn(rf"(?m)^[ \t]*{re.escape(name)}[ \t]*=.*$", lambda _line: f"{name}={value}", text)
    return changed if found else f"{text.rstrip()}\n{name}={value}\n".lstrip()


@acts
def set_kernel(*, settings: dict[str, str], file: Path, check_mode: bool) -> Result:
    """Apply settings to the running kernel, and store them for the next boot. Other lines of the file stay."""
    before = after = file.read_text(encoding="utf-8") if file.exists() else ""
    applied = []
    for name, written in settings.items():
        value = written.strip()
        value = str(int(BOOLEANS[value.lower()])) if value.lower() in BOOLEANS else value
        after = _with_setting(after, name, value)
        # An interrupted run may have done only one of the two.
        if run(["sysctl", "-n", name], timeout=SECONDS).stdout.split() != value.split():
            applied.append(f"{name}={value}")
    for assignment in () if check_mode else applied:
        argv = ["sysctl", "-w", assignment]
        # Some versions report a refusal with the exit status 0.
        if (done := run(argv, timeout=SECONDS)).rc or done.stderr:
            raise PghaError(f"The kernel refused {assignment}.", ran=argv, said=done.stderr)
    if after != before and not check_mode:
        write_atomically(file, after, 0o644)
    return {"changed": bool(applied) or after != before, "applied": applied, "diff": {"before": before, "after": after}}
