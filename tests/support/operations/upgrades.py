# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the journeys that start from a release."""

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path

from ..clients.application import Application, create_ledgers, must_deploy_and_start
from ..fakes.installed import new_secrets, secrets_file
from ..servers.cluster import Cluster
from ..servers.examples import Example
from . import releases, steps
from .playbooks import PROJECT
from .shape import breaks, shape_of


@contextlib.contextmanager
def on_the_release(cluster: Cluster) -> Iterator[None]:
    """Make the cluster run the playbooks of the release that its example is from."""
    current = cluster.playbooks
    cluster.playbooks = releases.playbooks_of(cluster.example.tree, cluster.inventory, current.variables)
    try:
        yield
    finally:
        cluster.playbooks = current


def must_deploy_the_release(cluster: Cluster, application: Application | None = None, then: str = "backup") -> None:
    """Deploy with the release's playbooks, and prepare the ledgers; or start an application, and run ``then``."""
    with on_the_release(cluster):
        # At this verbosity Ansible prints the file of each task.
        if application:
            must_deploy_and_start(application)
            output = cluster.playbooks.must(then, "-vv").output
            assert f"task path: {cluster.example.tree}/.collections/" in output
        else:
            output = cluster.playbooks.must("deploy", "-vv").output
            # Ansible masks each no_log value of release 0.1.0 everywhere, even a digit in the temporary directory.
            assert re.search(r"task path: \S*/release[^/]*/\.collections/", output)
            cluster.wait_healthy()
            create_ledgers(cluster)
        assert f"task path: {PROJECT}/" not in output


def must_upgrade(application: Application, example: Example) -> None:
    """Deploy this tree, which must restart nothing and keep the status JSON."""
    cluster = application.cluster
    released = releases.playbooks_of(example.tree, cluster.inventory, cluster.playbooks.variables)
    before, promised = cluster.instances(), shape_of(released.status())
    steps.must_not_interrupt(application, "deploy")
    assert cluster.instances() == before
    assert not breaks(promised, shape_of(cluster.status()))


def must_refuse(cluster: Cluster, reason: str, playbook: str, *options: str, **variables: object) -> None:
    """Run a playbook that must fail for this reason before any change, except a .gitignore on the controller."""

    def secrets() -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in cluster.secrets_file.parent.glob("secrets*")}

    before = secrets()
    result = cluster.playbooks.run(playbook, *options, **variables)
    assert result.changed.keys() <= {"localhost"} and secrets() == before, result.changes
    assert reason in result.errors, result.output[-3000:]


def must_refuse_other_secrets(cluster: Cluster, directory: Path, playbook: str, *options: str) -> None:
    """Run a playbook with the secrets file of another cluster."""
    path = secrets_file(directory / "other.yml", new_secrets())
    must_refuse(cluster, "belongs to another cluster", playbook, *options, pgha_secrets_file=str(path))
