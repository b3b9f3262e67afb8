# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource definitions in the CIB templates.

No timeout is below the resource agent's advised minimum: Pacemaker treats a timeout as a failure and acts on it.
"""

import re

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.common.timeouts import derive
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from jinja2 import ChainableUndefined, Environment

# The advised timeouts in the agents' metadata, identical in resource-agents 4.12 and 4.16 and Pacemaker 2.1 and 3.0.
ADVISED = {
    "ocf:pacemaker:ping": {"start": 60, "stop": 20, "monitor": 60},
    "ocf:heartbeat:IPaddr2": {"start": 20, "stop": 20, "monitor": 20},
}
PRIMITIVE = re.compile(r"^primitive .*?(ocf:\S+) (.*?)(?=^\S|\n\n|\Z)", re.MULTILINE | re.DOTALL)
OPERATION = re.compile(r"\bop (\w+) [^\n]*?timeout=\{\{ (\d+) \+ extra \}\}s")


@pytest.mark.parametrize("stack", ["pacemaker", "drbd"])
def test_timeouts_meet_the_advised_minimum(stack: str) -> None:
    text = (PROJECT / f"roles/stack_{stack}/templates/cluster.crm.j2").read_text("utf-8")
    given = {agent: OPERATION.findall(rest) for agent, rest in PRIMITIVE.findall(text)}
    for agent, advised in ADVISED.items():
        assert {name for name, _seconds in given[agent]} == set(advised)
        assert [(agent, name) for name, seconds in given[agent] if int(seconds) < advised[name]] == []


def test_recovery_does_not_time_out() -> None:
    """It would start over. On a standby, recovery continues in the background: the start succeeds meanwhile."""
    limits = {
        name: seconds
        for stack in ("pacemaker", "drbd")
        for name, seconds in yaml.safe_load((PROJECT / f"roles/stack_{stack}/vars/main.yml").read_text("utf-8")).items()
        if name.endswith(("_drbd_start_seconds", "_pacemaker_promote_seconds"))
    }
    assert len(limits) == 2
    assert min(limits.values()) >= 4 * 3600


def rendered(template: str, **known: object) -> str:
    environment = Environment(undefined=ChainableUndefined, trim_blocks=True)
    environment.filters["bool"] = bool
    return environment.from_string((PROJECT / "roles" / template).read_text("utf-8")).render(known)


@pytest.mark.parametrize(("address", "found"), [("10.0.0.100", 0), ("2001:db8::100", 1)])
def test_a_vip_is_never_the_source_address(address: str, found: int) -> None:
    """Linux prefers the newest IPv6 address, and the peers accept only the node's own addresses."""
    virtual = {kind: {"address": address, "prefix": 24} for kind in ("write", "read", "replication")}
    for stack, addresses in (("pacemaker", 3), ("drbd", 1)):
        topology = {"pgha_topology": {"virtual": virtual}, f"stack_{stack}_timeouts": derive()}
        topology |= {f"__stack_{stack}_watchdog_wait": 0, "stack_pacemaker_monitor_seconds": 10}
        topology |= {"pgha_config": {"fence_delay": 3}}
        text = rendered(f"stack_{stack}/templates/cluster.crm.j2", **topology)
        assert text.count(f"ip={address} cidr_netmask=24") == addresses
        assert text.count("cidr_netmask=24 preferred_lft=0 ") == found * addresses
    instance = {"name": "write", "address": f"{address}/24"}
    text = rendered(
        "keepalived/templates/keepalived.conf.j2", keepalived_instances=[instance], keepalived_interface="e0"
    )
    assert text.count(f"{address}/24 dev e0 preferred_lft 0\n") == found
