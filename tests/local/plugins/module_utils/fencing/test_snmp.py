# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real fence agent of a switched PDU, against net-snmp's server with the objects of one outlet."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.fencing import device, gateway
from ansible_collections.pgha.cluster.tests.support.local.etcd import free_port
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

SERVER = r"""
rwcommunity "hidden community" 127.0.0.1
createUser fencing SHA "hidden $one" AES "hidden #'two\"\\x"
rwuser fencing priv
sysObjectID .1.3.6.1.4.1.318.1.3.4.5
override -rw .1.3.6.1.4.1.318.1.1.12.3.5.1.1.4.3 integer 1
override -rw .1.3.6.1.4.1.318.1.1.12.3.3.1.1.4.3 integer 1
override .1.3.6.1.4.1.318.1.1.12.3.5.1.1.2.3 octet_str db1
"""
SWITCH = ".1.3.6.1.4.1.318.1.1.12.3.3.1.1.4.3"
VERSION_3 = {"snmp_version": "3", "username": "fencing", "snmp_auth_prot": "SHA", "snmp_priv_prot": "AES"}


@pytest.fixture
def port(tmp_path_factory):
    if not all(map(shutil.which, ("snmpd", "snmpget", "fence_apc_snmp"))):
        pytest.skip("NOT RUN: needs the packages snmp, snmpd and fence-agents (tools/prerequisites)")
    place, number = tmp_path_factory.mktemp("pdu"), free_port()
    (place / "pdu.conf").write_text(SERVER)
    (log := place / "log").touch()
    argv = ["snmpd", "-f", "-C", "-c", place / "pdu.conf", "-Lf", log, f"udp:127.0.0.1:{number}"]
    with subprocess.Popen(argv, env={**os.environ, "SNMP_PERSISTENT_DIR": str(place), "MIBS": ""}) as server:
        try:
            wait_until(lambda: "NET-SNMP version" in log.read_text(), 60, "snmpd listens")
            yield number
        finally:
            server.kill()


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("options", "secrets"),
    [
        (VERSION_3, {"password": "hidden $one", "snmp_priv_passwd": "hidden #'two\"\\x"}),
        ({"community": "hidden community"}, {}),
    ],
    ids=["version 3", "version 1"],
)
def test_a_device_is_switched_without_a_secret_in_a_parameter_or_on_a_command_line(port, tmp_path, options, secrets):
    options = {**options, "ip": "127.0.0.1", "ipport": port, "plug": 3}
    for name in ("snmpget", "snmpset", "snmpwalk"):
        options[f"{name}_path"] = spy = tmp_path / name
        spy.write_text(f'#!/bin/sh\necho {name} "$@" >>{tmp_path}/calls\nexec {name} "$@"\n')
        spy.chmod(0o700)
    pdu = device.device_of(
        {"name": "pdu", "server": "db1", "agent": "fence_apc_snmp", "options": options, "secrets": secrets}
    )
    for file in device.files(pdu, str(tmp_path), [], ""):
        Path(file["path"]).write_text(file["content"])
        Path(file["path"]).chmod(int(file["mode"], 8))
    params = device.primitive(pdu, str(tmp_path), [])["params"]
    status = gateway.query_status(pdu.agent, params, run)
    assert (status.power, "db1" in status.names) == ("on", True), status
    # The server does not link the outlet's state to its switch, so the fence agent gives up after the request.
    gateway.switch(pdu.agent, {**params, "power_timeout": "1"}, "off", run, 60)
    calls = (tmp_path / "calls").read_text()
    switch = ["snmpget", "-m", "", "-Oqv", "-v1", "-c", "hidden community", f"127.0.0.1:{port}", SWITCH]
    assert subprocess.check_output(switch, text=True).strip() == "2"
    assert "hidden" not in calls + str(params)
