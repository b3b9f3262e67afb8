# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node requests a certificate only when it needs one."""

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

_CA = "-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----\n"


@pytest.fixture(name="arguments")
def _arguments(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """A fake certutil that creates the database, writes requests, and shows the CA and the certificate."""
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add(
        "certutil",
        f"""case "$*" in
        *-N*) touch "$2/cert9.db";;
        *-R*) printf request > "$2/qdevice-net-node.crq";;
        *"QNet CA -a"*) echo '{_CA}';;
        *"-L -n Cluster Cert"*) echo '        Subject: "CN=demo"';;
        esac""",
    )
    return {"ca": _CA, "cluster_name": "demo", "database": str(tmp_path / "nssdb")}


def test_a_new_node_requests_and_imports_a_certificate(arguments: dict[str, Any]) -> None:
    asked = run_call("corosync.certificates.enrol", arguments)
    assert asked["reason"] == "it has no certificates yet"
    assert asked["request"] == "cmVxdWVzdA=="
    assert run_call("corosync.certificates.enrol", {**arguments, "certificate": "c2lnbmVk"})["changed"] is True
    again = run_call("corosync.certificates.enrol", arguments)
    assert (again["changed"], again["request"]) == (False, "")


def test_check_mode_makes_no_request(arguments: dict[str, Any], tmp_path: Path) -> None:
    asked = run_call("corosync.certificates.enrol", arguments, check_mode=True)
    assert (asked["changed"], asked["request"]) == (True, "")
    assert not list(tmp_path.glob("nssdb*"))


def test_a_missing_ca_is_an_error(arguments: dict[str, Any]) -> None:
    result = run_call("corosync.certificates.enrol", {**arguments, "ca": ""})
    assert result["failed"] is True
    assert "deploy the witness first" in result["msg"]
