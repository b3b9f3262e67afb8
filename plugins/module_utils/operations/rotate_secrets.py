# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions of rotate_secrets.yml."""

from __future__ import annotations

from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..stacks.registry import read_cluster


@reads
def check(servers: list[dict[str, Any]]) -> Result:
    """Return the primary. Every node must be reachable: one that missed the new passwords could not replicate."""
    cluster = read_cluster(servers)
    missing = [node.name for node in cluster.nodes if not node.reached]
    if missing or cluster.primary is None:
        reason = f"Unreachable: {', '.join(missing)}." if missing else "There is not exactly one primary."
        raise PghaError(
            f"Nothing was changed: the secrets were not rotated. {reason}",
            expected="one primary, and every node reachable",
            next_step="run the status playbook",
        )
    return {"primary": cluster.primary.name}
