# SPDX-License-Identifier: GPL-3.0-or-later
"""Saving and restoring a lab, with the real rsync and fake servers."""

import json
import shutil

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.lab import Answer, Lab, LabError, run
from ansible_collections.pgha.cluster.tests.support.servers.snapshot import Snapshot

pytestmark = pytest.mark.skipif(not shutil.which("rsync"), reason="needs rsync")


class Host:
    """A host with a lab of one server, which logs what is done to it."""

    def __init__(self, root, kind="container"):
        self.layer, self.log, self.frozen = root / "diff", [], False
        self.layer.mkdir()
        (root / "lab").mkdir()
        server = {"name": "n1", "addresses": {}, "bmc_address": "", "kind": kind}
        (root / "lab" / "lab.json").write_text(json.dumps({"servers": [server]}))
        self.secrets = root / "lab" / "secrets.yml"
        self.secrets.write_text("saved")
        self.lab = Lab("lab", root, self)

    def __call__(self, argv, *, timeout, stdin=None):
        if "rsync" in argv:
            self.log.append("copy")
            return run(argv, timeout=timeout)
        if "inspect" in argv:
            return Answer(0, f"{self.layer}\n", "")
        if argv[0].endswith("/server") and argv[2] != "status":
            self.log.append(argv[2])
            self.frozen = argv[2] == "freeze"
        return Answer(0, "frozen" * self.frozen, "")


def test_files_and_secrets_come_back_while_the_server_is_off(tmp_path) -> None:
    host = Host(tmp_path)
    (host.layer / "kept").write_text("saved")
    snapshot = Snapshot(host.lab, host.secrets.parent, host)
    snapshot.save()
    for path in (host.layer / "kept", host.layer / "added", host.secrets):
        path.write_text("changed")
    snapshot.restore()
    assert {path.name: path.read_text() for path in host.layer.iterdir()} == {"kept": "saved"}
    assert host.secrets.read_text() == "saved"
    assert host.log == ["copy", "freeze", "copy", "thaw", "unplug", "copy", "on"]


def test_a_snapshot_does_not_fit_a_replaced_container(tmp_path) -> None:
    host = Host(tmp_path)
    snapshot = Snapshot(host.lab, host.secrets.parent, host)
    snapshot.save()
    assert snapshot.fits(host.lab)
    host.layer = tmp_path / "new" / "diff"
    assert not snapshot.fits(host.lab)


def test_nothing_is_copied_without_an_overlay_or_a_save(tmp_path) -> None:
    host = Host(tmp_path)
    host.layer = "<no value>"
    snapshot = Snapshot(host.lab, host.secrets.parent, host)
    with pytest.raises(LabError, match="storage driver overlay"):
        snapshot.save()
    with pytest.raises(LabError, match="has not been saved"):
        snapshot.restore()
    assert not host.log


def test_a_server_with_its_own_kernel_is_refused(tmp_path) -> None:
    with pytest.raises(LabError, match="own kernel"):
        Snapshot(Host(tmp_path, "machine").lab, tmp_path)
