# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The power of two simulated servers.

A management controller does what it was told even when the server that told it has lost its own power meanwhile. And
power comes back only when somebody who has power gives it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Fenced

if TYPE_CHECKING:
    from ansible_collections.pgha.cluster.tests.support.simulated import Server
    from ansible_collections.pgha.cluster.tests.support.simulation import World


def fence(world: World, server: Server) -> None:
    """Begin to power the other server off, as its agent has decided."""
    server.fence = Fenced.UNDER_WAY
    hangs = world.peer(server).device == "hangs"
    server.fence_at = world.now + (5.0 if hangs else 0.1 + world.rng.random() * 0.3)


def check(world: World, server: Server) -> None:
    """Begin to ask whether the peer is off, unless that is being asked."""
    if server.check_at is None:
        server.fence, server.check_at = Fenced.NOT_ASKED, world.now + 0.3 + world.rng.random()


def _check_answered(world: World, server: Server, peer: Server) -> None:
    server.check_at = None
    answers = "device" not in server.cut and peer.device != "hangs"
    lies = peer.device == "lies" and not (peer.alive and world.linked("talk"))
    if server.fence is Fenced.NOT_ASKED and answers and (lies or not peer.on):
        server.fence, server.owes_at = Fenced.OFF, world.now + 0.5


def step(world: World, server: Server, peer: Server) -> None:
    """Let a moment pass for what a server wants of the other one's power, and for its own."""
    if server.off_at is not None and world.now >= server.off_at:
        server.off_at = None
        server.lose_power()
    if server.alive and server.check_at is not None and world.now >= server.check_at:
        _check_answered(world, server, peer)
    if server.alive and server.fence is Fenced.UNDER_WAY and world.now >= server.fence_at:
        _device_answers(world, server, peer)
    if server.alive and server.owes_at is not None and world.now >= server.owes_at:
        server.owes_at = None
        if not peer.on and peer.on_at is None:
            # What it may do after its boot does not depend on how long it was off.
            peer.on_at = world.now + 3 + world.rng.random() * 5


def _device_answers(world: World, server: Server, peer: Server) -> None:
    seen = server.engine.observation if server.engine is not None else None
    if seen is not None and seen.gives_way and peer.on:
        server.fence = Fenced.ON
    elif "device" in server.cut or peer.device in ("refuses", "hangs"):
        server.fence = Fenced.FAILED
    elif peer.device == "lies":
        # It says off; so the agent looks whether anything of that server still answers.
        server.fence = Fenced.FAILED if peer.alive and world.linked("talk") else Fenced.OFF
    elif not peer.on:
        server.fence, server.owes_at = Fenced.OFF, world.now + 0.5
    elif peer.off_at is None:
        peer.off_at, server.owes_at = world.now + 0.2 + world.rng.random() * 0.8, world.now + 2.0
