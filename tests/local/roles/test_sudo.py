# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Our sudoers files and our calls, with the real sudo and sudo-rs of Debian testing in a chroot."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.postgres import SYSTEMCTL
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.postgres_monitor import WAITING_HELPER
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.sessions import HELPER
from ansible_collections.pgha.cluster.tests.support import builds
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show_templates
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.geteuid() != 0, reason="chroot needs root")]
PROGRAMS = {"sudo": ("/usr/bin/sudo", "/usr/sbin/visudo"), "sudo-rs": ("/usr/bin/sudo-rs", "/usr/bin/visudo-rs")}
USERS = {"root": 0, "pgha-agent": 901, "prometheus": 902}
UNIT = "postgresql@18-main.service"
HOSTS = {
    "Debian": ("Debian", "13", "sudo"),
    "Debian with sudo-rs": ("Debian", "13", "sudo sudo-rs"),
    "Ubuntu": ("Ubuntu", "26", "sudo"),
}


def rules_of(directory: Path, host: str) -> str:
    distribution, version, installed = HOSTS[host]
    roles = PROJECT / "roles"
    names = ("common/vars/debian.yml", "failover_agent/vars/privileges.yml", "monitoring/vars/main.yml")
    facts = {"cacheable": True, "distribution": distribution, "distribution_major_version": version}
    play = {
        "vars": {"failover_agent_unit": UNIT, "host_installed": installed},
        "vars_files": [str(roles / name) for name in names],
        "tasks": [
            {"ansible.builtin.set_fact": facts},
            show_templates(roles / role / "templates/sudoers.j2" for role in ("failover_agent", "monitoring")),
        ],
    }
    return "".join(evaluate(directory, play)[0])


def node_with(root: Path, rules: str) -> None:
    """Each of our commands prints its arguments and its input."""
    shutil.copytree(builds.both_sudos(), root, symlinks=True, ignore=shutil.ignore_patterns("dev", "share"))
    for name in ("lib", "lib64"):
        if not (root / name).exists():
            (root / name).symlink_to(f"usr/{name}")
    (root / "usr/lib/cargo/bin/sudo").chmod(0o4755)
    (root / "dev").mkdir()
    (root / "run").mkdir(exist_ok=True)
    files = {
        "dev/null": "",
        "etc/passwd": "".join(f"{name}:x:{number}:{number}::/:/bin/sh\n" for name, number in USERS.items()),
        "etc/group": "".join(f"{name}:x:{number}:\n" for name, number in USERS.items()),
        "etc/pam.d/sudo": "".join(f"{kind} required pam_permit.so\n" for kind in ("auth", "account", "session")),
        "etc/sudoers": rules,
    }
    for name, text in files.items():
        (root / name).write_text(text, encoding="utf-8")
    (root / "etc/sudoers").chmod(0o440)
    for command in (HELPER[-1], SYSTEMCTL[-1], "/usr/sbin/crm_mon"):
        path = root / command.lstrip("/")
        path.parent.mkdir(exist_ok=True)
        path.write_text('#!/usr/bin/dash\nread -r line; echo "ran $* $line"\n', encoding="utf-8")
        path.chmod(0o755)


@pytest.mark.parametrize(
    ("host", "program"),
    [("Debian", "sudo"), ("Debian with sudo-rs", "sudo-rs"), ("Ubuntu", "sudo"), ("Ubuntu", "sudo-rs")],
)
def test_the_rules_are_valid_and_allow_exactly_our_calls(tmp_path: Path, host: str, program: str) -> None:
    (sudo, visudo), root = PROGRAMS[program], tmp_path / "root"
    node_with(root, rules_of(tmp_path, host))

    def run(user: str, *argv: str) -> subprocess.CompletedProcess[str]:
        chroot = ["chroot", f"--userspec={USERS[user]}:{USERS[user]}", str(root)]
        return subprocess.run([*chroot, *argv], input="in\n", capture_output=True, text=True, timeout=60, check=False)

    checked = run("root", visudo, "-cf", "/etc/sudoers")
    assert checked.returncode == 0, checked.stderr
    for user, (_sudo, *call) in (
        ("pgha-agent", WAITING_HELPER),
        ("pgha-agent", [*SYSTEMCTL, "kill", "-s", "SIGINT", "--kill-who", "main", UNIT]),
        ("prometheus", ["sudo", "-n", "/usr/sbin/crm_mon", "-X", "--inactive"]),
    ):
        done = run(user, sudo, *call)
        assert (done.returncode, done.stdout) == (0, f"ran {' '.join(call[2:])} in\n"), done.stderr
        assert run(user, sudo, *call, "more").returncode == 1
    # The rehearsal's question.
    listed = [run("pgha-agent", sudo, "-n", "--list", HELPER[-1], verb).returncode for verb in ("follow", "other")]
    assert listed == [0, 1]
