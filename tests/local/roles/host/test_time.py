# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host keeps its time service: Debian's packages conflict, and replacing one would lose its configuration."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

INSTALLED = {
    "none": "procps systemd",
    "chrony": "chrony procps",
    "ntpsec": "ntpsec procps",
    "openntpd": "openntpd procps",
    "timesyncd": "procps systemd systemd-timesyncd",
}
SERVICES = {
    "none": "chrony.service",
    "chrony": "chrony.service",
    "ntpsec": "ntpsec.service",
    "openntpd": "openntpd.service",
    "timesyncd": "systemd-timesyncd.service",
}


def test_a_time_service_is_installed_only_where_there_is_none(tmp_path: Path) -> None:
    play = {
        "vars_files": [str(PROJECT / "roles" / name) for name in ("host/vars/main.yml", "common/vars/debian.yml")],
        "vars": {"host_time_sync": "on", "host_packages": ["postgresql"]},
        "tasks": [show("[inventory_hostname, {'installs': __host_wanted, 'runs': __host_time_service}]")],
    }
    servers = {name: {"host_installed": packages} for name, packages in INSTALLED.items()}
    found = dict(evaluate(tmp_path, play, hosts=servers))
    results = {name: found[name] for name in INSTALLED}
    assert {name: one["runs"] for name, one in results.items()} == SERVICES
    assert [name for name, one in results.items() if "chrony" in one["installs"]] == ["none", "chrony"]
    assert all("postgresql" in one["installs"] for one in results.values())
