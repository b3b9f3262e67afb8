# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions of a promotion that only the candidate can check, and its plan."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from ..common.errors import UNCHANGED, PghaError
from ..model.site import DISASTER, accepts_loss
from ..postgres.model import Lsn
from ..runtime.site_state import Phase
from . import protocol, received, source_stop, text_indexes
from .config import CLUSTER, POSTGRESQL, REPOSITORY, SiteConfig
from .protocol import Answer
from .standby import Local


def refuse_living(config: SiteConfig, answers: Sequence[Answer], sender: str) -> None:
    """Refuse to take the operator's statement that the source is down against any sign of life."""
    if sign := source_stop.sign_of_life(config, answers, sender):
        raise PghaError(
            f"The source is not down: {sign}.",
            next_step=f"stop PostgreSQL there; or run this without {DISASTER[0]}; or, to test this site, run drill.yml",
        )


def _planned_blocker(config: SiteConfig, answers: Sequence[Answer], local: Local, control_data: str) -> str:
    peer, primary = config.peer, protocol.primary_of(answers, local.system_identifier)
    if peer.kind == REPOSITORY:
        return "a repository cannot prove that the source has stopped"
    if why := protocol.strangers(answers, local.system_identifier):
        return why
    if peer.kind == CLUSTER and (why := protocol.not_ready(answers, peer.name)):
        return why
    if primary is not None:
        if control_data:
            return f"{primary.host} runs, so pgha_source_control_data is outdated"
        return "" if local.sender == primary.host else f"{config.name} does not stream from {primary.host}"
    if any(one.primary for one in answers):
        return "the source has two primaries"
    if peer.kind == CLUSTER:
        return protocol.not_released(answers, peer.name)
    shutdown = source_stop.Shutdown(config, local.system_identifier, control_data)
    return source_stop.not_stopped(config, answers) or shutdown.unproven(received.extent(config))


def _refusal(config: SiteConfig, answers: Sequence[Answer], local: Local, why: str) -> PghaError:
    """Suggest the flags of a disaster only if they would be accepted."""
    if sign := source_stop.sign_of_life(config, answers, local.sender):
        step = f"fix that. The source is up: {sign}."
    else:
        step = f"{source_stop.PROVE_IT} " if config.peer.kind == POSTGRESQL else ""
        step += f"{received.last_commit(config)} If {config.peer.name} is down and stays down, and you accept the "
        step += f"loss of later commits, add -e pgha_accept={','.join(DISASTER)}."
    return PghaError(f"A planned promotion is refused: {why}.", next_step=f"{step} {UNCHANGED}")


def of_data(config: SiteConfig, accept: Collection[str]) -> list[str]:
    """Refuse a copy that this node may not run correctly; return what the operator has accepted."""
    state = config.state()
    if state.phase is Phase.SUPERSEDED:
        # Its own cluster has run the data, or an interrupted promotion has checked it.
        return []
    if state.unchecked:
        raise PghaError(
            f"The deploy has not confirmed that {config.name} can run this data.",
            next_step=f"run the deploy playbook, which names what is missing. {UNCHANGED}",
        )
    return text_indexes.before_promotion(config, accept)


def of_follower(
    config: SiteConfig, answers: Sequence[Answer], local: Local, accept: Collection[str], control_data: str
) -> list[str]:
    """Return the plan for a node that follows the source.

    :raises PghaError: a precondition fails.
    """
    peer = config.peer
    if accepts_loss(accept):
        refuse_living(config, answers, local.sender)
        end, host = protocol.furthest(answers, local.system_identifier)
        lines = [received.last_commit(config)]
        if end > local.received:
            lines.append(f"{host} is a standby with WAL up to {Lsn(end)}, which is fetched first.")
        return [*lines, f"Later commits of {peer.name} are lost."]
    if why := _planned_blocker(config, answers, local, control_data):
        raise _refusal(config, answers, local, why)
    writable = protocol.primary_of(answers)
    if writable and writable.logical_slots and "slot_left_behind" not in accept:
        raise PghaError(
            f"The logical replication slots {', '.join(writable.logical_slots)} would stay behind on {writable.host}.",
            next_step=f"drop them, or add -e pgha_accept=slot_left_behind. {UNCHANGED}",
        )
    if peer.kind == CLUSTER:
        return [f"{peer.name} stops its writes, and becomes the standby cluster. No commit is lost."]
    if control_data:
        return ["All WAL up to the checkpoint in the source's control data has arrived. Keep the source from starting."]
    hosts = ", ".join(peer.hosts)
    return [f"When asked, stop PostgreSQL on {hosts}. No commit is lost if it stays stopped: do not restart it."]


def of_diverged(config: SiteConfig, answers: Sequence[Answer], accept: Collection[str]) -> list[str]:
    """Return the plan for a node whose data the operator prefers to the peer's.

    :raises PghaError: a precondition fails.
    """
    peer = config.peer
    why = protocol.incomplete(answers, peer.name) if peer.kind == CLUSTER else "it is not a cluster of ours"
    if accepts_loss(accept):
        refuse_living(config, answers, "")
    elif why := why or protocol.strangers(answers, received.control(config).system_identifier):
        raise PghaError(
            f"{peer.name} cannot be asked to stop: {why}.",
            next_step=f"fix that; or stop all its nodes, and add {','.join(DISASTER)} to pgha_accept. {UNCHANGED}",
        )
    return [received.last_commit(config), f"{peer.name} takes no more writes, and keeps what only it has."]
