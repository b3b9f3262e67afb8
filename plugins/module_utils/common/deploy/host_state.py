# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the state of a host once, so that the roles can skip what is already done."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

from ..calls import Result, reads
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
