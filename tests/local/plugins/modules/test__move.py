# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a logical move as detached jobs."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.modules import _move
from ansible_collections.pgha.cluster.tests.support.local.moves import pair_with


def test_a_step_is_checked_run_and_described(monkeypatch):
    with pair_with() as pair:
        old, new = pair.old, pair.new
        own = {"name": "new", "hosts": [str(new.directory)], "port": new.port, "socket_directory": str(new.directory)}
        own |= {"data_directory": str(new.data), "bin_directory": str(new.bin), "tablespaces": [], "roles": []}
        peer = {"name": "old", "role": "source", "hosts": [str(old.directory)], "port": old.port, "sslmode": "require"}
        common = {"own": own, "peer": {**peer, "ca": "", "ca_file": ""}, "password": "p", "token": "one", "proof": ""}

        def step(state, *, check=False, target="", accept=("ddl_freeze",)):
            params = {**common, "state": state, "accept": list(accept), "target": target, "status": {}}
            while not (result := _move.work(params, check_mode=check))["finished"]:
                assert "progress" in result
            return result

        with pytest.raises(PghaError, match=r"old cannot subscribe to new .*channel binding required"):
            step("following", check=True)
        # These servers have only a socket, where there is no TLS to bind to.
        address = _move._address
        monkeypatch.setattr(_move, "_address", lambda side, password, **_tls: address(side, password))
        assert step("following", check=True)["changed"]
        assert (step("described")["read_only"], step("described")["copied"]) == (True, [])
        with pytest.raises(PghaError, match="ddl_freeze"):
            step("following", accept=())
        assert step("following")["copied"] == step("described")["copied"] == ["shop"]
        assert step("compared", target=str(old.directory))["proof"] == ""
        with pytest.raises(PghaError, match="whole cluster"):
            step("compared", target="n2")
        assert "will refuse connections" in step("absent", check=True)["lines"][1]
        assert pair.writable() == ["old"] and step("following")["changed"] is False
