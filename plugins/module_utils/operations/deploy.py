# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan and preconditions of ``deploy.yml``. They are checked before any node is touched."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import Any

from ..common.calls import Result, acts, reads
from ..common.deploy.phases import PHASES, needs_facts, ordered
from ..common.errors import PghaError
from ..common.files import write_atomically
from ..inventory.proxy import layout as proxy_layout
from ..inventory.proxy.access import TITLES, bypasses, rules_of
from ..inventory.variables import canonical
from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig
from ..model.manager import Membership
from ..postgres.config.hba_file import Entry
from ..runtime.site_state import Phase
from ..stacks.base import Stack
from ..stacks.registry import read_cluster, stack_named
from .data_plan import Action, NodeData, Step, data_plan, node_data, refuse_obstacles
from .reasons import knows_standby_clusters
from .settings import refuse_too_few, refuse_without_logical
from .standby_cluster import deploy_steps

NOTHING = (
    "Nothing to do: neither the inventory nor the nodes have changed since the last deploy. To run every task "
    "anyway: -e pgha_thorough=true"
)


@dataclass(frozen=True)
class DeployPlan:
    """What a deploy does with the data.

    :ivar first: the node that a new cluster starts from; empty for an existing cluster.
    :ivar service_ids: the ``uid`` and ``gid`` for the service's user, if they must be the same on all nodes.
    :ivar empty: no node has data yet.
    """

    steps: tuple[Step, ...]
    first: str
    joining: tuple[str, ...]
    service_ids: Mapping[str, int]
    empty: bool = False


def joining(cluster: ClusterState) -> list[str]:
    """Return the machines that are new to a running cluster, including those that replace a node under its name.

    The cluster manager probes a node as soon as it joins, and fences it if the probes cannot run. Whatever they need
    must therefore be installed first.
    """
    # The cluster that Debian's packages start on a new machine knows none of these nodes.
    if all(node.member.membership is Membership.UNKNOWN for node in cluster.nodes):
        return []

    def is_new(node: NodeState) -> bool:
        state = node.member.membership
        replaced = state in (Membership.OFFLINE, Membership.LOST) and node.reached and node_data(cluster, node).empty
        return state is Membership.UNKNOWN or replaced

    return [node.name for node in cluster.nodes if is_new(node)]


def _refuse_unlisted(cluster: ClusterState, leaving: str) -> None:
    """Refuse to evict a member that the inventory omits: the others would fence or drop it, even a primary."""
    if unlisted := [name for name in cluster.manager.unlisted if name != leaving]:
        raise PghaError(
            f"The cluster has {' and '.join(unlisted)}, which the inventory does not list.",
            expected="every node of the cluster, under the name that it joined with",
            next_step=f"put {unlisted[0]} back into the inventory. To remove it: remove_standby.yml -e "
            f"pgha_target={unlisted[0]}, and then delete it from the inventory. Nothing was changed.",
        )


def _refuse_other_versions(cluster: ClusterState) -> None:
    """Refuse different major versions, and different distribution releases, whose collations may differ."""
    versions = {node.name: node.package_version for node in cluster.nodes if node.package_version}
    if len(set(versions.values())) > 1:
        listing = ", ".join(f"{version} on {name}" for name, version in versions.items())
        raise PghaError(
            f"The nodes would run different versions of PostgreSQL: {listing}.",
            expected="the same on all of them: no other version can read the data",
            next_step="install on the new node the version of Debian that the others have. Another version may have "
            "different collations, which corrupts text indexes after a failover. Nothing was changed.",
        )
    for node in cluster.nodes:
        data, wanted = node.data.version, node.package_version.partition(" ")[0]
        if data and wanted and str(data) != wanted:
            raise PghaError(
                f"The data of {node.name} is from PostgreSQL {data}, but the binaries would be version {wanted}.",
                expected="the major version that wrote the data; no other can start with it",
                next_step=f'set postgresql_version: "{data}". For a major upgrade, see docs/guides/upgrade.md. '
                "Nothing was changed.",
            )


def refuse_to_cover(node: NodeState) -> None:
    """Refuse to mount the cluster's disk over other files, in the parent of the data directory."""
    layout = node.data.layout
    if layout.siblings:
        parent = PurePosixPath(layout.path).parent
        raise PghaError(
            f"On {node.name} the disk would be mounted on {parent}, over {', '.join(layout.siblings)}.",
            expected="a directory that holds nothing but the data",
            next_step="move that elsewhere; or set postgresql_data_directory to an unused location, such as "
            f"{parent.parent}/pgha/main. Nothing was changed.",
        )


def refuse_bad_layout(node: NodeState, *, kept: bool) -> None:
    """Refuse a data directory that a clone could not replace.

    :param kept: the node keeps its verified data. An existing cluster is not refused for using a mount point.
    """
    layout = node.data.layout
    data, parent = layout.path, PurePosixPath(layout.path).parent
    move = "Move any existing data first: docs/runbooks/deploy.md. Nothing was changed."
    if layout.parent_shared:
        raise PghaError(
            f"The data directory on {node.name} would be {data}, but other users have files in {parent}: clones are "
            f"created next to the data directory, so {parent} would have to belong to postgres.",
            next_step=f"`chown postgres {parent}`, if everything in it is PostgreSQL's; or set "
            f"postgresql_data_directory to a subdirectory, such as {data}/main. {move}",
        )
    if layout.mount_point and not kept:
        raise PghaError(
            f"{data} on {node.name} is a mount point: a clone of the primary could not be renamed into its place.",
            next_step=f"set postgresql_data_directory to a directory in it, such as {data}/main. {move}",
        )


def plan(
    stack: Stack, cluster: ClusterState, primary: str, leaving: str = "", *, restored: bool = False, peer: str = ""
) -> DeployPlan:
    """Check every precondition, and decide what each data directory needs.

    :param primary: ``pgha_primary``.
    :param leaving: a node that is being removed.
    :param restored: the primary was just restored, so whatever an unverified node holds is replaced.
    :param peer: ``source`` with ``pgha_standby_of``, and ``standby`` with ``pgha_standby_cluster``.
    :raises PghaError: for the first precondition that fails.
    """
    _refuse_unlisted(cluster, leaving)
    _refuse_other_versions(cluster)
    stack.check_deploy(cluster)
    data = [node_data(cluster, node) for node in cluster.nodes]
    if following := deploy_steps(cluster, has_peer=bool(peer), starts_as_standby=peer == "source" and not restored):
        refuse_obstacles(data)
        for node in cluster.nodes:
            refuse_bad_layout(node, kept=node.site.phase.unmanaged)
        return DeployPlan(tuple(following), "", tuple(joining(cluster)), {}, all(one.empty for one in data))
    if restored:
        data = [one if one.verified else NodeData(one.name, None, verified=False) for one in data]
    steps = data_plan(data, primary)
    actions = {step.node: step.action for step in steps}
    kept = {name for name, action in actions.items() if action is not Action.CLONE}
    for node, own in zip(cluster.nodes, data, strict=True):
        if own.on_disk is False and not own.verified:
            refuse_to_cover(node)
    for node in cluster.nodes:
        refuse_bad_layout(node, kept=actions[node.name] is Action.KEEP)
    first = next((node for node in cluster.nodes if actions[node.name] in (Action.INITIALISE, Action.ADOPT)), None)
    if first:
        refuse_without_logical(first)
    refuse_too_few(cluster, kept)
    ids = stack.service_ids(cluster, primary)
    return DeployPlan(
        tuple(steps), first.name if first else "", tuple(joining(cluster)), ids, Action.INITIALISE in actions.values()
    )


def reasons_for_full_run(
    cluster: ClusterState, actions: Mapping[str, str], changes: Mapping[str, Sequence[str] | None]
) -> Iterator[str]:
    """Yield the reasons why no phase of a deploy can be skipped, whatever has changed.

    :param actions: the value of each node's :class:`Action`.
    :param changes: what has changed on each host since the last deploy; None if it has not reported.
    """
    settled = {node.name for node in cluster.nodes if node.site.phase in (Phase.FOLLOWING, Phase.SUPERSEDED)}
    if any(actions.get(node.name) != Action.KEEP.value and node.name not in settled for node in cluster.nodes):
        yield "not every node has its data yet"
    elif len(cluster.primaries) != 1 and not cluster.follows:
        # The deploy waits for a primary, or explains why there is none.
        yield "there is no primary, or more than one"
    for node in cluster.nodes:
        if node.vitals.obstacles:
            yield f"{node.name}: its rehearsal has failed"
        if node.disk and node.disk.disconnected:
            yield f"{node.name}: its disk is disconnected from its peer (StandAlone)"
    yield from (f"{name}: did not report its state" for name, changed in changes.items() if changed is None)


@reads
@knows_standby_clusters
def plan_data(
    servers: list[dict[str, Any]],
    primary: str,
    *,
    name: str = "",
    leaving: str = "",
    peer: str = "",
    restored: bool = False,
) -> Result:
    """Return what each node's data directory needs. Data that the cluster has verified outranks the inventory.

    :param primary: the node that the cluster starts from while it has no verified data.
    :param name: that of the cluster, which identifies its shared disk.
    :param leaving: the node that is being removed. Any other member that the inventory omits is refused.
    :param peer: ``source`` with ``pgha_standby_of``, and ``standby`` with ``pgha_standby_cluster``.
    :param restored: the primary was just restored, so the data of an unverified node is not compared with it.
    """
    cluster = read_cluster(servers, ClusterConfig(name=name))
    planned = plan(stack_named(cluster.stack), cluster, primary, leaving, restored=restored, peer=peer)
    return {
        "actions": {step.node: step.action.value for step in planned.steps},
        "steps": [{"server": step.node, "action": step.action.value, "reason": step.reason} for step in planned.steps],
        "lines": [f"{step.node}: {step.action.value} ({step.reason})" for step in planned.steps],
        "joining": list(planned.joining),
        "resources": list(cluster.manager.resources),
        "first": planned.first,
        "empty": planned.empty,
        "owner": dict(planned.service_ids),
    }


@reads
@knows_standby_clusters
def due_phases(
    servers: list[dict[str, Any]],
    actions: dict[str, str],
    since: dict[str, list[str] | None],
    phases: list[str] | None = None,
    *,
    thorough: bool = False,
) -> Result:
    """Return the phases that have to run. An unknown state needs all.

    :param actions: from :func:`plan_data`.
    :param since: for each host, what has changed according to its deploy record.
    :param phases: those that the changes need. Without it, any change needs all.
    """
    reasons = list(reasons_for_full_run(read_cluster(servers), actions, since))
    changes = [f"{host}: {change}" for host, changed in since.items() for change in changed or ()]
    everything = reasons or thorough or (changes and phases is None)
    phases = ordered(PHASES if everything else phases or ())
    full, due = len(phases) == len(PHASES), bool(phases or changes)
    partly = [] if full else [f"Only these phases run: {', '.join([*phases, 'roles and databases'])}."]
    return {
        "due": due,
        "full": full,
        "phases": phases,
        "needs_facts": needs_facts(phases),
        "lines": [*reasons, *changes, *partly] if due else [NOTHING],
    }


@reads
def check_access(
    wanted: list[str], layout: dict[str, Any], networks: list[str], deployed: list[dict[str, Any]]
) -> Result:
    """Refuse a rule of ``postgresql_hba`` that a proxy cannot enforce, unless that combination is deployed already.

    :param wanted: the ``bypasses`` of ``pgha_config.proxy_access``.
    :param deployed: the proxies and the rules of each node and proxy host.
    """
    existing = {
        str(bypass)
        for proxy in TITLES
        if any(host["proxies"][proxy]["configured"] for host in deployed)
        for rules in (rules_of(Entry(**entry) for entry in host["hba"]) for host in deployed)
        for address in layout["hosts"].values()
        for bypass in bypasses(proxy, rules, {}, networks, address)
    }
    if new := [bypass for bypass in wanted if bypass not in existing]:
        raise PghaError(
            "A proxy cannot enforce postgresql_hba:\n" + "\n".join(f"  - {bypass}" for bypass in new),
            next_step='change the rules (docs/guides/proxies.md, "Who may connect"), or set pgha_accept_hba_bypass: '
            "true. No host was changed.",
        )
    return {"warnings": [f"postgresql_hba: {bypass}." for bypass in wanted]}


@acts
def publish_connection(
    hostvars: Any, layout: dict[str, Any], authorities: str, ca_file: Path, *, check_mode: bool
) -> Result:
    """Save the certificates that clients have to trust, and return the connection strings."""
    outdated = not check_mode and not (ca_file.is_file() and ca_file.read_text(encoding="utf-8") == authorities)
    if outdated:
        write_atomically(ca_file, authorities, 0o644)
    # Some may be set only for the nodes.
    node, names = hostvars[next(iter(layout["nodes"]))], ("databases", "users", "virtual_addresses", "client_networks")
    values = {name: canonical(name, node.get(f"pgha_{name}")) for name in names}
    return {"changed": outdated, "lines": proxy_layout.connection_strings(layout, values, str(ca_file))}
