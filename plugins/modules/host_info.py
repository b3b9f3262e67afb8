#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the state of a host, so that the roles can skip what is already done."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_info
short_description: Read a host's installed packages, running services and packet filter support
version_added: 0.1.0
description:
  - One query serves all roles. Names are returned as one string, because facts are copied for every later task.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  list_packages:
    description: The command that lists packages as C(status:name), with the status C(installed) for installed ones.
    type: list
    elements: str
    required: true
  package_lists:
    description: A glob pattern for the package manager's lists of available packages.
    type: str
    required: true
  package_journal:
    description: A glob pattern for the package manager's journal files, which a completed run removes.
    type: str
    required: true
  start_policy:
    description: The file with which M(ansible.builtin.apt) with C(policy_rc_d) keeps packages from starting services.
    type: path
    required: true
  filter_probe:
    description: A command that changes nothing, and succeeds if the kernel supports packet filtering.
    type: list
    elements: str
    required: true
  moving:
    description: The VIPs.
    type: list
    elements: str
    default: []
  reads:
    description:
      - By service name, the files that the service reads at startup and on reload.
      - A service that is running with an older version of these files is omitted from RV(running).
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Read the state of the host
  pgha.cluster.host_info:
    list_packages: [dpkg-query, --show, "--showformat=${db:Status-Status}:${Package} "]
    package_lists: /var/lib/apt/lists/*_Packages*
    package_journal: /var/lib/dpkg/updates/[0-9]*
    start_policy: /usr/sbin/policy-rc.d
    filter_probe: [/usr/sbin/nft, --check, add table inet probe]
    reads:
      pgha-rules.service: [/etc/pgha-rules.nft]
  register: host_state
"""

RETURN = r"""
installed:
  description: The names of the installed packages, separated by spaces.
  returned: success
  type: str
  sample: corosync nftables procps
running:
  description: The names of the active and enabled services, separated by spaces.
  returned: success
  type: str
  sample: corosync.service ssh.service
lists:
  description: Whether any package lists exist. The package manager considers an empty list directory up to date.
  returned: success
  type: bool
interrupted:
  description: Whether a package installation was interrupted, for example by a power cut. It must be completed first.
  returned: success
  type: bool
barred:
  description: Whether the interrupted installation left O(start_policy) behind, so that no package starts services.
  returned: success
  type: bool
filters:
  description: Whether the kernel supports packet filtering; false if the probe command is not installed.
  returned: success
  type: bool
networks:
  description: The names of the systemd-networkd files that configure the interfaces of the addresses in O(moving).
  returned: success
  type: list
  elements: str
network_settings_writable:
  description: Whether the kernel's network settings can be changed. A container may have them read-only.
  returned: success
  type: bool
  version_added: 0.4.0
process_group:
  description: The GID that can see other users' processes (C(hidepid)); empty if every user can.
  returned: success
  type: str
"""

import os
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, output_of, run
from ..module_utils.common.system import host
from ..module_utils.common.system.systemd import RELOADED, newer_than, read_unit, steps_of

SECONDS = 60
LINKS = Path("/run/systemd/netif/links")
"""The state files of systemd-networkd, one per interface; empty if it is not running."""
NETWORK_SETTING = Path("/proc/sys/net/ipv4/tcp_retries2")
# Exactly what ansible.builtin.apt writes for our roles. Its presence alone proves nothing: container images have it
# too.
DENY_ALL_POLICY = "#!/bin/sh\nexit 101\n"


def _output(runner: Runner, argv: list[str]) -> str:
    return output_of(argv, "Could not query the state of the host.", timeout=SECONDS, runner=runner)


def _any(pattern: str) -> bool:
    place = Path(pattern)
    return any(place.parent.glob(place.name))


def _running(runner: Runner, reads: dict[str, list[str]]) -> list[str]:
    """Return the services that are running with their current files, which an interrupted run may have prevented."""

    def is_current(name: str) -> bool:
        unit = read_unit(runner, name)
        return not steps_of(unit, newer_than(unit.state_changed, reads[name]), RELOADED)

    found = host.running(_output(runner, list(host.SHOW_SERVICES)))
    return [name for name in found if name not in reads or is_current(name)]


def _networks(runner: Runner, moving: list[str]) -> list[str]:
    links = {int(one.name): one.read_text(errors="replace") for one in LINKS.glob("[0-9]*")} if moving else {}
    if not links:
        return []
    return host.network_files(links, _output(runner, ["ip", "-json", "address", "show"]), moving)


def work(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Read the state of the host."""
    probe, policy = params["filter_probe"], Path(params["start_policy"])
    interrupted = _any(params["package_journal"])
    return {
        "changed": False,
        "installed": " ".join(host.installed(_output(runner, params["list_packages"]))),
        "running": " ".join(_running(runner, params["reads"])),
        "lists": _any(params["package_lists"]),
        "interrupted": interrupted,
        "barred": interrupted and policy.is_file() and policy.read_text(errors="replace") == DENY_ALL_POLICY,
        "filters": Path(probe[0]).exists() and runner(probe, timeout=SECONDS).rc == 0,
        "networks": _networks(runner, params["moving"]),
        "network_settings_writable": os.access(NETWORK_SETTING, os.W_OK),
        "process_group": host.sees_processes(Path("/proc/mounts").read_text(encoding="utf-8", errors="replace")),
    }


def main() -> None:
    """Entry point."""
    words = {"type": "list", "elements": "str", "required": True}
    arguments = {
        "list_packages": words,
        "package_lists": {"type": "str", "required": True},
        "package_journal": {"type": "str", "required": True},
        "start_policy": {"type": "path", "required": True},
        "filter_probe": words,
        "moving": {"type": "list", "elements": "str", "default": []},
        "reads": {"type": "dict", "default": {}},
    }
    run_module(arguments, lambda module: work(module.params, run))


if __name__ == "__main__":
    main()
