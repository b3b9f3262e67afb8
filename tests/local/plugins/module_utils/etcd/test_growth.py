# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the role etcd change the members of a real etcd, and keep its key."""

import contextlib
import subprocess
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.etcd import member as steps
from ansible_collections.pgha.cluster.tests.support.local.etcd import free_port, gateway_in


class Hosts:
    """Hosts on loopback addresses, numbered from 1, with a stand-in for systemd."""

    def __init__(self, directory):
        self.directory, self.gateway, self.peer_port = directory, gateway_in(directory), free_port()
        self.processes = {}

    def stop(self, name):
        if process := self.processes.pop(name, None):
            process.kill()
            process.wait()

    def _start(self, name):
        home, tls = self.directory / name, self.gateway
        argv = ["etcd", "--name", name, "--data-dir", str(home / "data"), "--pre-vote"]
        argv += ["--heartbeat-interval", "50", "--election-timeout", "500"]
        for side, port, prefix in (("client", tls.port, ""), ("peer", self.peer_port, "peer-")):
            own, advertise = f"https://127.0.0.{name}:{port}", "--initial-advertise" if prefix else "--advertise"
            argv += [
                f"--listen-{side}-urls",
                own,
                f"{advertise}-{side}-urls",
                own,
                f"--{prefix}trusted-ca-file",
                tls.ca,
            ]
            argv += [f"--{prefix}cert-file", tls.certificate, f"--{prefix}key-file", tls.key]
        variables = dict(line.split("=", 1) for line in (home / "bootstrap").read_text().splitlines())
        self.processes[name] = subprocess.Popen(argv, env=variables, stderr=subprocess.DEVNULL)

    def _systemctl(self, _runner, name, verbs):
        (self._start if "start" in verbs else self.stop)(name)

    def deploy(self, names, monkeypatch):
        """Run the steps on these hosts in this order, and return the first one's member."""
        members, hosts = {name: f"127.0.0.{name}" for name in names}, {}
        for name in names:
            (home := self.directory / name).mkdir(exist_ok=True)
            hosts[name] = steps.Settings(name, members, 0, self.peer_port, name, home, home / "bootstrap", "")

        def local(host):
            gateway = replace(self.gateway, members=members)
            return steps.Member(host.name, gateway, host.peer_port, host.unit, host.directory, host.bootstrap, None)

        monkeypatch.setattr(steps.Settings, "local", local)
        monkeypatch.setattr(steps.systemd, "apply_steps", self._systemctl)
        found = {name: steps.inspect(member=host) for name, host in hosts.items()}
        for host in hosts.values():
            steps.join(member=host, found=found, check_mode=False)
        for host in hosts.values():
            steps.wait(member=host)
        return local(hosts[names[0]])


@pytest.fixture
def hosts(tmp_path):
    with contextlib.ExitStack() as cleanup:
        hosts = Hosts(tmp_path)
        for name in "1234567":
            cleanup.callback(hosts.stop, name)
        yield hosts


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    "layouts",
    [
        ("1", "213"),
        # A leading minus loses that host's data.
        ("123", "41253", "-2", "-4", "12345", "-5", "-1", "236", "3"),
    ],
)
def test_the_key_outlasts_each_change_of_the_members(hosts, monkeypatch, layouts):
    first = hosts.deploy(layouts[0], monkeypatch)
    assert first.gateway.swap(first.name, "key", 0, b"value")
    before = first.gateway.read(first.name, "key")
    for names in layouts[1:]:
        if names.startswith("-"):
            hosts.stop(names[1])
            (hosts.directory / names[1] / "member.json").unlink()
            continue
        one = hosts.deploy(names, monkeypatch)
        listed = one.gateway.post(one.name, "cluster/member/list", {})["members"]
        assert sorted((member["name"], "isLearner" in member) for member in listed) == [
            (n, False) for n in sorted(names)
        ]
        assert [one.gateway.read(name, "key") for name in names] == [before] * len(names)
        assert one.stored()[1] == len(names)
