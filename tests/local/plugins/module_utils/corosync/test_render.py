# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Corosync accepts the rendered ``corosync_settings``, and our parser reads a file as the daemon does."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.corosync.parse import (
    ignored_ringnumbers,
    parse_cmap,
    parse_config,
)
from ansible_collections.pgha.cluster.plugins.module_utils.corosync.plan import plan_config
from ansible_collections.pgha.cluster.plugins.module_utils.corosync.render import sections
from ansible_collections.pgha.cluster.tests.support.local.rendering import render
from hypothesis import given, settings
from hypothesis import strategies as st

# Runs in its own namespaces, with loopback only, and exits with the shell.
DAEMON = """
ip link set lo up
for directory in /run /dev/shm /var/lib/corosync /etc/corosync; do mount -t tmpfs none $directory; done
head -c 128 /dev/urandom >/etc/corosync/authkey
corosync -f -c "$1" >&2 &
until corosync-cmapctl 2>/dev/null; do kill -0 $! || exit 1; sleep 0.05; done
"""
UNPRIVILEGED = "    move_to_root_cgroup: no\n    sched_rr: no\n"
BASE = """
totem {{
    version: 2
    cluster_name: test
{totem}}}
system {{
{system}}}
nodelist {{
    node {{
        name: n1
        nodeid: 1
        ring0_addr: 127.0.0.1
        ring1_addr: 127.0.0.2
    }}
}}
"""


def running(text: str) -> dict[str, str]:
    if os.geteuid() != 0 or not shutil.which("corosync-cmapctl"):
        pytest.skip("NOT RUN: needs root and the package corosync (tools/prerequisites)")
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as conf:
        print(text, file=conf, flush=True)
        alone = ["unshare", "--net", "--mount", "--ipc", "--pid", "--fork", "--kill-child"]
        done = subprocess.run(
            [*alone, "sh", "-ec", DAEMON, "sh", conf.name], capture_output=True, text=True, timeout=120, check=False
        )
    assert done.returncode == 0, done.stderr
    return parse_cmap(done.stdout)


ORDINARY = """
corosync_cluster_name: test
corosync_nodes: [{name: n1, id: 1, addresses: [127.0.0.1, 127.0.0.2]}]
corosync_settings:
  Logging:
    debug: on
    to_syslog: "off"
    logger_subsys: {subsys: QUORUM, debug: no}
  quorum: {wait_for_all: no, last_man_standing: true, auto_tie_breaker_node: [1, 2]}
  system: {sched_rr: no, move_to_root_cgroup: false, priority: }
  totem:
    interface:
      - {linknumber: 0, knet_link_priority: "2"}
      - {ringnumber: 1, knet_link_priority: 1}
"""


def test_corosync_runs_with_ordinary_yaml_through_the_template(tmp_path: Path) -> None:
    text = render(tmp_path, "corosync", "corosync.conf.j2", ORDINARY)
    found = running(text)
    wanted = {
        "logging.debug": "on",
        "logging.to_syslog": "no",
        "logging.logger_subsys.QUORUM.debug": "off",
        "quorum.wait_for_all": "0",
        "quorum.last_man_standing": "1",
        "quorum.auto_tie_breaker_node": "1 2",
        "system.sched_rr": "no",
        "totem.knet_mtu": "1280",
        "totem.interface.0.knet_link_priority": "2",
        "totem.interface.1.knet_link_priority": "1",
    }
    assert {key: found.get(key) for key in wanted} == wanted
    assert plan_config(found, parse_config(text)).changes == ()


@settings(max_examples=5)
@given(st.lists(st.text(st.sampled_from(" \t:#}\"'\\/=aé0"), max_size=12), min_size=20, max_size=20))
def test_strings_are_read_back(values: list[str]) -> None:
    written = {f"key{number}": value for number, value in enumerate(values)}
    text = BASE.format(totem="", system=UNPRIVILEGED + sections({"system": written})["system"])
    found = running(text)
    assert {key: found[f"system.{key}"] for key in written} == {key: one.strip() for key, one in written.items()}
    assert plan_config(found, parse_config(text)).changes == ()


BY_HAND = """\
    interface {
        ringnumber: 0
        bindnetaddr: 127.0.0.0
        knet_link_priority: 2
    }
    interface: {
        knet_link_priority: 1
        linknumber: 1
    }
"""


def test_the_parser_agrees_with_corosync_on_a_handwritten_file() -> None:
    text = BASE.format(totem=BY_HAND, system=UNPRIVILEGED) + "uidgid {\n    gid: root\n}\n"
    assert parse_config(text)["totem.interface.1.knet_link_priority"] == "1"
    assert plan_config(running(text), parse_config(text)).changes == ()


def test_ringnumber_is_read_as_the_link_with_a_warning_that_corosync_ignores_it() -> None:
    text = BASE.format(totem=BY_HAND.replace("linknumber", "ringnumber"), system=UNPRIVILEGED)
    assert [parse_config(text)[f"totem.interface.{link}.knet_link_priority"] for link in (0, 1)] == ["2", "1"]
    assert "totem.interface.1.knet_link_priority" not in running(text)
    assert len(ignored_ringnumbers(text)) == 1


def test_another_notation_of_a_link_address_is_not_a_change() -> None:
    one, other = (BASE.format(totem="", system="").replace("127.0.0.2", ip) for ip in ("FD00::0011", "fd00::11"))
    assert plan_config(parse_config(one), parse_config(other)).changes == ()


@pytest.mark.parametrize(
    ("written", "named"),
    [
        ({"nodelist": {}}, "the section nodelist"),
        ({"totem": {"netmtu": True}}, "totem.netmtu"),
        ({"totem": {"netmtu": [1, 2]}}, "totem.netmtu"),
        ({"logging": {"logfile": "/a\n}\nquorum {"}}, "logging.logfile"),
        ({"logging": {"a: b": 1}}, "logging"),
        ({"logging": "debug"}, "logging"),
    ],
)
def test_what_corosync_would_misread_is_refused_by_name(written: dict[str, Any], named: str) -> None:
    with pytest.raises(PghaError, match=f"^corosync_settings: {named}"):
        sections(written)
