# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of the tutorial, word for word, and then what every stack must do.

Only the addresses and the secrets of example_three change. Ansible has its default configuration, runs the installed
archive, and logs in as a user with sudo.
"""

import json
import re
import secrets
import shlex

import pytest
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.calls import RemoteCalls
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, InstalledPlaybooks
from ansible_collections.pgha.cluster.tests.support.operations.terminal import type_into_a_shell
from ansible_collections.pgha.cluster.tests.support.servers.users import SUDO_USER

pytestmark = pytest.mark.on("tutorial")
MAX_REMOTE_CALLS = 128
VAULT_PASSWORD = secrets.token_hex(8)


TUTORIAL = (PROJECT / "docs/tutorial.md").read_text()


def blocks(language, *steps):
    """Return the code blocks of these numbered sections of the tutorial."""
    sections = [section for section in TUTORIAL.split("\n## ")[1:] if int(section.partition(".")[0]) in steps]
    return "".join(re.findall(rf"```{language}\n(.*?)```", "".join(sections), re.S))


def typed(cluster, home, *steps):
    """Run sections in a new shell, as the tutorial says."""
    commands = f". ~/ansible/bin/activate\n{blocks('sh', 1).splitlines()[-1]}\n{blocks('sh', *steps)}"
    return type_into_a_shell(
        commands, home, cluster.playbooks.shell_environment(), password=VAULT_PASSWORD, seconds=1200
    )


class UsersPlaybooks(InstalledPlaybooks):
    """The Ansible, the collection and the inventory that the recipe leaves in a home directory."""

    def __init__(self, home, ssh_options):
        (home / ".ansible" / "collections").mkdir(parents=True)
        super().__init__(home / ".ansible" / "collections", home / "inventory", {})
        self.home, self.ssh_options = home, ssh_options
        (home / "vault_password").write_text(VAULT_PASSWORD)

    def shell_environment(self):
        """That of a new login shell. The user's name and key are those of ~/.ssh/config."""
        inherited = {name: value for name, value in super().environment().items() if not name.startswith("ANSIBLE_")}
        path = ":".join(entry for entry in inherited["PATH"].split(":") if not entry.startswith(str(PROJECT)))
        ssh = f"{self.ssh_options} -o User={SUDO_USER}"
        return {**inherited, "HOME": str(self.home), "PATH": path, "ANSIBLE_SSH_COMMON_ARGS": ssh}

    def environment(self):
        shell = self.shell_environment()
        return {
            **shell,
            "PATH": f"{self.home}/ansible/bin:{shell['PATH']}",
            "ANSIBLE_CONFIG": str(self.config),
            "ANSIBLE_VAULT_PASSWORD_FILE": str(self.home / "vault_password"),
        }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    # Not below the checkout: the path of an SSH control socket is limited to 108 bytes.
    return tmp_path_factory.mktemp("home")


def test_the_tutorial_installs_and_deploys(cluster, application, home):
    recipe = blocks("sh", 1, 2, 3, 4)
    cluster.playbooks = UsersPlaybooks(home, cluster.ssh_options)
    # In place of typing, the editor copies the files that have the lab's addresses and secrets.
    editor = home / "editor"
    editor.write_text(f'#!/bin/sh\nfor file; do cp {shlex.quote(str(cluster.work))}/"$file" "$file" || exit; done\n')
    editor.chmod(0o755)
    calls = RemoteCalls(cluster.work)
    environment = {**cluster.playbooks.shell_environment(), **calls.environment, "EDITOR": str(editor)}
    output = type_into_a_shell(recipe, PROJECT, environment, password=VAULT_PASSWORD, seconds=1200)
    (cluster.work / "recipe.log").write_text(output)
    assert cluster.password not in (home / "inventory/group_vars/all.yml").read_text() + output
    for line in blocks("text", 3, 4).replace("192.0.2.", f"{cluster.prefix}.0.").splitlines():
        assert line.strip() in ("...", *map(str.strip, output.splitlines())), line
    application.must_have_status_ok()
    calls.must_not_exceed(MAX_REMOTE_CALLS)


def test_the_application_moves_in(cluster, application, home):
    """Its preloaded extension needs a restart."""
    settings = {"pgha_postgresql_settings": application.variables["pgha_postgresql_settings"]}
    (home / "inventory/group_vars/pgha_database.yml").write_text(json.dumps(settings))
    cluster.playbooks.must("reload")
    cluster.playbooks.must("rolling_restart")
    application.start()


def test_a_second_deploy_goes_unnoticed(application):
    steps.must_deploy_again_unnoticed(application)


def test_drill(cluster, application, home):
    with application.step("drill"):
        output = typed(cluster, home, 5)
    [report] = home.glob("drill-*.json")
    assert [fault["rpo_commits"] for fault in json.loads(report.read_text())["faults"]] == [0] * 6
    # The drill would rebuild a former primary that does not rejoin by itself.
    assert "Rewind or clone the node" not in output


def test_switchover(cluster, application, home):
    with application.step("switchover") as run:
        typed(cluster, home, 6)
        assert cluster.primary().name != run.primary.name


def test_power_cut_and_rejoin(application):
    steps.must_survive_power_cut(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
