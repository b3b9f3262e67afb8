# SPDX-License-Identifier: GPL-3.0-or-later
"""control.json of each example inventory has what pgha-control reads."""

import json
import subprocess

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.control import why
from ansible_collections.pgha.cluster.plugins.module_utils.control.channel import Settings
from ansible_collections.pgha.cluster.tests.support.local.rendering import show_templates, shown
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import PROXIES, Example
from ansible_collections.pgha.cluster.tests.support.servers.provision import fill_in_secrets

TEMPLATES = [PROJECT / "roles/common_node/templates" / name for name in ("control.json.j2", "pgha-control.socket.j2")]
SECRETS = {name: name for name in ("corosync_key", "agent_key", "rewind_password", "proxy_password")}
POSTGRESQL = {f"postgresql_{name}": "1" for name in ("data_directory", "bin_directory", "port", "password_file")}


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("name", "additions", "drbd"), [("vote", (PROXIES,), None), ("drbd", (), "pgha"), ("patroni", (), None)]
)
def test_the_settings_of_an_example(name, additions, drbd, tmp_path):
    cluster = Cluster(Example(name, "unused", "10.199", additions=additions), tmp_path)
    fill_in_secrets(cluster, "secret")
    play = {"hosts": "pgha_database[0]", "gather_facts": False, "vars": POSTGRESQL}
    play["vars_files"] = [str(PROJECT / "playbooks/vars/cluster.yml")]
    play["tasks"] = [
        {"pgha.cluster._resolve": {"validate": False}, "register": "pgha_config"},
        show_templates(TEMPLATES),
    ]
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    argv = cluster.playbooks.argv("status", secrets_values=SECRETS)
    argv = [tmp_path / "play.yml" if word.endswith("status.yml") else word for word in argv]
    done = subprocess.run(argv, env=cluster.playbooks.environment(), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    ((text, unit),) = shown(done.stdout)
    settings = Settings(**json.loads(text))
    assert settings.facts["drbd"] == drbd and all(vip["prefix"] for vip in settings.vips.values())
    assert [login["password"] for login in settings.poolers] == ["proxy_password"] * len(additions)
    assert "\nListenStream=5481\n" in unit and all(address in unit for address in settings.nodes[settings.name])
    assert why.explain(settings, {node: {} for node in settings.nodes}, {})["role"] == "unknown"
