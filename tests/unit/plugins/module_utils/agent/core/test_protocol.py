# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peer protocol: only a current, signed heartbeat from the peer is accepted."""

import json
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import PeerState, Postgres, Role
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.protocol import PeerSession, sign, verify
from hypothesis import given
from hypothesis import strategies as st

SECRET = b"between us"
STATE = PeerState(3, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=True, received=7)


def pair(session: int = 1) -> tuple[PeerSession, PeerSession]:
    """Return both ends."""
    return PeerSession("n1", "n2", SECRET, session, 1.0), PeerSession("n2", "n1", SECRET, 1, 1.0)


def connected() -> tuple[PeerSession, PeerSession]:
    """Return both ends after their first exchange."""
    one, other = pair()
    other.decode(one.encode(STATE, 0.0), 0.0)
    assert one.decode(other.encode(STATE, 0.0), 0.0) is not None
    return one, other


def test_only_a_heartbeat_that_acknowledges_one_of_ours_is_accepted() -> None:
    one, other = pair()
    assert other.decode(one.encode(STATE, 0.0), 0.0) is None
    peer_state = one.decode(other.encode(STATE, 0.1), 0.1)
    assert peer_state is not None
    assert replace(peer_state, revocation_acked=False) == STATE


def test_a_duplicate_is_rejected() -> None:
    one, other = connected()
    datagram = one.encode(STATE, 0.1)
    assert other.decode(datagram, 0.1) is not None
    assert other.decode(datagram, 0.1) is None


def test_a_reordered_heartbeat_is_rejected() -> None:
    one, other = connected()
    late, soon = one.encode(STATE, 0.1), one.encode(STATE, 0.2)
    assert other.decode(soon, 0.2) is not None
    assert other.decode(late, 0.3) is None


def test_a_heartbeat_that_acknowledges_an_old_one_is_rejected() -> None:
    one, other = connected()
    late = one.encode(STATE, 0.1)
    other.encode(STATE, 0.2)
    assert other.decode(late, 1.5) is None


def test_the_clocks_may_differ() -> None:
    one, other = pair()
    other.decode(one.encode(STATE, 5000.0), 3.0)
    assert one.decode(other.encode(STATE, 3.1), 5000.1) is not None


def test_an_old_session_is_rejected_after_a_newer_one() -> None:
    one, other = connected()
    late = one.encode(STATE, 0.1)
    again = PeerSession("n1", "n2", SECRET, 2, 1.0)
    again.decode(other.encode(STATE, 0.1), 0.1)
    assert other.decode(again.encode(STATE, 0.2), 0.2) is not None
    assert other.decode(late, 0.3) is None


def test_a_heartbeat_for_our_previous_session_is_rejected() -> None:
    one, _other = connected()
    late = one.encode(STATE, 0.1)
    again = PeerSession("n2", "n1", SECRET, 2, 1.0)
    assert again.decode(late, 0.2) is None


def test_a_revocation_is_acknowledged_once_a_later_heartbeat_was_read() -> None:
    one, other = connected()
    one.mark_revoked()
    before = other.encode(STATE, 0.1)
    peer_state = one.decode(before, 0.1)
    assert peer_state is not None
    assert not peer_state.revocation_acked
    other.decode(one.encode(STATE, 0.2), 0.2)
    peer_state = one.decode(other.encode(STATE, 0.3), 0.3)
    assert peer_state is not None
    assert peer_state.revocation_acked


@pytest.mark.parametrize("secret", [b"", b"another"])
def test_a_wrong_secret_is_rejected(secret: bytes) -> None:
    assert verify(sign({"from": "n2"}, secret), SECRET) is None


def test_our_own_reflected_heartbeat_is_rejected() -> None:
    one, _other = connected()
    assert one.decode(one.encode(STATE, 0.1), 0.1) is None


@given(st.binary(max_size=200))
def test_random_bytes_are_rejected(noise: bytes) -> None:
    one, _other = pair()
    assert one.decode(noise, 0.0) is None


@pytest.mark.parametrize("error", [{"reign": "3"}, {"role": "king"}, {"granting": 1}, {"at": 4}, {"reach": "yes"}])
def test_a_value_of_the_wrong_type_is_an_error(error: dict[str, object]) -> None:
    one, other = connected()
    payload = verify(other.encode(STATE, 0.1), SECRET)
    assert payload is not None
    with pytest.raises((ValueError, TypeError, KeyError)):
        one.decode(sign({**payload, **error}, SECRET), 0.1)


def test_keys_of_a_newer_version_are_ignored() -> None:
    one, other = connected()
    payload = verify(other.encode(STATE, 0.1), SECRET)
    assert payload is not None
    assert one.decode(sign({**payload, "mood": "good"}, SECRET), 0.1) is not None


def test_a_heartbeat_does_not_contain_the_secret() -> None:
    one, _other = pair()
    datagram = one.encode(STATE, 0.0)
    assert SECRET not in datagram
    assert json.loads(datagram[64:])["reign"] == 3
