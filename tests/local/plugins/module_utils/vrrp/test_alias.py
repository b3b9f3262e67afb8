# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A labelled address resolves to its device, because keepalived accepts only device names."""

import json
import os
import subprocess
import sys

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.vrrp.plan import interface_of

ADDRESSES = {
    "10.0.0.11": ("eth0", "eth0"),
    "10.0.0.12": ("eth0", "eth0:same"),
    "10.1.0.11": ("eth0", "eth0:1"),
    "10.2.0.11": ("eth0_1-a", "eth0_1-a:pub"),
    "10.3.0.11": ("eth0", "eth0pub"),
}


def test_the_device_is_found_in_the_facts_that_ansible_gathers() -> None:
    if os.geteuid() != 0:
        pytest.skip("NOT RUN: needs root for a network namespace")
    commands = [
        "mount -t sysfs none /sys",
        "ip link add eth0 type veth peer name eth0_1-a",
        *(f"ip address add {ip}/24 dev {device} label {label}" for ip, (device, label) in ADDRESSES.items()),
        'exec "$0" -m ansible.modules.setup',
    ]
    done = subprocess.run(
        ["unshare", "--net", "--mount", "sh", "-ec", "\n".join(commands), sys.executable],
        input=json.dumps({"ANSIBLE_MODULE_ARGS": {"gather_subset": ["!all", "!min", "network"]}}),
        stdout=subprocess.PIPE, text=True, check=True,
    )  # fmt: skip
    facts = {name.removeprefix("ansible_"): one for name, one in json.loads(done.stdout)["ansible_facts"].items()}
    assert {ip: interface_of(facts, ip) for ip in ADDRESSES} == {ip: place[0] for ip, place in ADDRESSES.items()}
