# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a logical move as detached jobs."""

import re
from dataclasses import asdict

from ansible_collections.pgha.cluster.plugins.module_utils.move import calls
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.moves import pair_with


def test_a_step_is_checked_run_and_described(monkeypatch):
    with pair_with() as pair:
        old, new = pair.old, pair.new
        own = {
            "name": "new",
            "hosts": [str(new.directory)],
            "instance": asdict(new.instance),
            "tablespaces": [],
            "roles": [],
        }
        peer = {"name": "old", "role": "source", "hosts": [str(old.directory)], "port": old.port, "sslmode": "require"}
        common = {"own": own, "peer": peer, "password": "Hush"}

        def step(state, *, check=False, target="", accept=("ddl_freeze",)):
            given = {**common, "state": state, "accept": accept, "target": target}
            while not (result := run_call("move.calls.advance", given, check_mode=check)).get("finished", True):
                assert "progress" in result
            return result

        def described():
            return run_call("move.calls.describe", common)

        assert re.search(
            r"old cannot subscribe to new .*channel binding required", step("following", check=True)["msg"]
        )
        # These servers have only a socket, where there is no TLS to bind to.
        address = calls._address
        monkeypatch.setattr(calls, "_address", lambda *place, **_tls: address(*place))
        assert step("following", check=True)["changed"]
        assert (described()["read_only"], described()["copied"]) == (True, [])
        assert re.search("ddl_freeze", step("following", accept=())["msg"])
        assert step("following")["copied"] == described()["copied"] == ["shop"]
        assert step("compared", target=str(old.directory))["proof"] == ""
        assert re.search("whole cluster", step("compared", target="n2")["msg"])
        assert "will refuse connections" in step("absent", check=True)["lines"][1]
        assert pair.writable() == ["old"] and step("following")["changed"] is False
