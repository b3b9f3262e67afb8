# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The releases that this tree has to stay compatible with, taken from the clone's history."""

import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .playbooks import PROJECT, Playbooks

FORMAT_1 = "e79d2bc0d9a26cf0a0ae60892201e1377cac78c5"
RELEASE_0_2_0 = "6ad6f3f7c79e115f76b0befeb12f825c63d1e30e"
RELEASE_0_3_0 = "fccbf21790a669bb404adee6ba5491d99eed7046"
RELEASE_0_4_0 = "c20107d5f43b3f77c638220713768866bda075a0"


class HistoryError(Exception):
    """The clone does not have the commit."""


def export(commit: str, tree: Path, clone: Path = PROJECT) -> Path:
    """Unpack a commit into ``tree``, with the link by which Ansible finds it as ``pgha.cluster``."""
    archive = subprocess.run(["git", "-C", str(clone), "archive", commit], capture_output=True, check=False)
    if archive.returncode != 0:
        raise HistoryError(
            f"Commit {commit[:7]} is not in the history of {clone}. In a shallow clone, run `git fetch --unshallow`. "
            f"git said: {archive.stderr.decode(errors='replace').strip()}"
        )
    namespace = tree / ".collections" / "ansible_collections" / "pgha"
    namespace.mkdir(parents=True)
    subprocess.run(["tar", "-x", "-C", str(tree)], input=archive.stdout, check=True)
    (namespace / "cluster").symlink_to("../../..")
    return tree


def environment_of(tree: Path) -> dict[str, str]:
    """Return an environment in which Ansible and Python find the collection in ``tree`` and nowhere else."""
    return {
        **Playbooks.environment(),
        "ANSIBLE_CONFIG": str(tree / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": str(tree / ".collections"),
        "PYTHONPATH": str(tree / ".collections"),
    }


def playbooks_of(tree: Path, inventory: Path, variables: Mapping[str, Any]) -> Playbooks:
    """Return the playbooks of an exported tree."""

    class Exported(Playbooks):
        def argv(self, playbook: str, *options: str, **variables: Any) -> list[str]:
            current, exported = (str(root / "playbooks" / f"{playbook}.yml") for root in (PROJECT, tree))
            return [exported if word == current else word for word in super().argv(playbook, *options, **variables)]

        @staticmethod
        def environment() -> dict[str, str]:
            return environment_of(tree)

    return Exported(inventory, variables)
