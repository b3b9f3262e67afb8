# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a disk belongs to the cluster, and whether two nodes see the same one.

Pure. A device path proves nothing: on the other node it may lead to a different disk, which would turn out to be empty
at the first failover. The proof is that one node reads what the other has just written.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from .model import DiskView, label_of


def is_own(view: DiskView, cluster: str) -> bool:
    """Return whether the disk has the file system that was created for this cluster."""
    found = view.filesystem
    return found is not None and found.protected and found.label == label_of(cluster)


def differences(nodes: Mapping[str, DiskView]) -> Iterator[Reason]:
    """Yield evidence that these are different disks. Identifiers of different kinds cannot be compared."""
    sizes = ", ".join(f"{name} {view.size}" for name, view in nodes.items())
    if len({view.size for view in nodes.values()}) > 1:
        yield unsafe("sizes_differ", f"the nodes see disks of different size (bytes: {sizes}): it is not the same one.")
    known: dict[str, dict[str, str]] = {}
    for name, view in nodes.items():
        kind, _equals, value = view.identity.partition("=")
        if value:
            known.setdefault(kind, {})[name] = value
    for kind, values in known.items():
        if len(set(values.values())) > 1:
            listed = ", ".join(f"{name} {value}" for name, value in values.items())
            yield unsafe("identities_differ", f"the nodes see two different disks ({kind}: {listed}).")


def _reads(name: str, view: DiskView, holder: str, held: DiskView) -> Reason:
    """Check that a node reads what the holder has written: the file system and its current MMP block."""
    mine, other = view.filesystem, held.filesystem
    if other is None or not other.protected:
        return unknown("not_protected", f"{holder} has no file system with multi-mount protection on the disk.")
    if mine is None or mine.uuid != other.uuid:
        seen = f"{mine.uuid}" if mine else "none"
        return unsafe(
            "other_disk",
            f"{holder} has the file system {other.uuid} mounted, and {name} reads {seen}: these are two disks.",
        )
    if mine.holder != held.node:
        user = mine.holder or "no node"
        return unsafe(
            "other_copy",
            f"{holder} has the file system mounted, but on the disk of {name} {user} has: that disk is a copy.",
        )
    return safe("same_disk", f"{name} reads what {holder} has written.")


def same_disk(nodes: Mapping[str, DiskView], holder: str = "") -> Verdict:
    """Decide whether all nodes see the same disk.

    :param holder: the node that has it mounted now. Without it, only sizes and identifiers are compared, which can
        prove a difference but never identity.
    """
    unseen = {name: view for name, view in nodes.items() if not view.seen}
    if unseen:
        problems = {name: view.problem or "the disk was not inspected" for name, view in unseen.items()}
        return judge([unknown("not_seen", f"{name}: {why}.") for name, why in problems.items()])
    reasons = list(differences(nodes))
    if holder and holder not in nodes:
        reasons.append(unknown("no_such_server", f"{holder} is not among {', '.join(nodes)}."))
    elif holder:
        others: Sequence[str] = [name for name in nodes if name != holder]
        reasons += [_reads(name, nodes[name], holder, nodes[holder]) for name in others]
    return judge(reasons or [safe("nothing_differs", "all nodes see the same size and identifier.")])
