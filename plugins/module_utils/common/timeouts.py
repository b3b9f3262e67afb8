# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every timeout that can lead to fencing, demotion or dropping the synchronous standby, derived from one number (S7).

Pure. The reasons are in ``docs/adr/S7-a-stall-is-not-a-failure.md``.
"""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .errors import PghaError

VARIABLE = "pgha_failure_tolerance_seconds"
DEFAULT, LOWEST, HIGHEST = 5.0, 1.0, 60.0

TOKEN_SLACK_MS = 250
"""An idle ring holds its token for up to 180 ms, and a knet link needs three pings to come up again."""
LOWEST_TOKEN_MS = 1000
CONSENSUS_MS = 300
"""Corosync's default of 1.2 times the token would more than double the time to detect a lost node."""
QUORUM_MARGIN_MS = 1000
"""The time that a partition needs to learn that it has no quorum."""
STATUS_INTERVAL_MS = 1000
OTHER_SENDERS_MS = 60_000
"""PostgreSQL's default ``wal_sender_timeout``."""
DRBD_LONGEST_PING_TIMEOUT = 30.0
"""Seconds; drbdsetup refuses more."""
DRBD_KO_COUNT = 7
"""DRBD drops its peer after this many times its ``timeout``."""
AGENT_GAP = 0.5
"""Seconds by which the primary's pgha-agent acts before the standby's."""
_AGENT_LIMITS = (
    "standby_timeout",
    "primary_timeout",
    "sync_standby_timeout",
    "client_network_timeout",
    "slow_write_timeout",
)

# PostgreSQL's units of time (documentation, "Parameter Names and Values").
_UNITS = {"us": 0.001, "ms": 1.0, "s": 1000.0, "min": 60_000.0, "h": 3_600_000.0, "d": 86_400_000.0}
_TIME = re.compile(r"\s*\+?(\d+\.?\d*|\.\d+)\s*([a-z]*)\s*", re.ASCII)


@dataclass(frozen=True)
class Profile:
    """How a stack detects failures, which decides the required ordering and the applicable warnings.

    :ivar corosync_first: Corosync must detect a lost node before ``wal_sender_timeout`` drops the standby.
    :ivar agent: pgha-agent detects failures, instead of Corosync.
    :ivar drbd: the data is on one disk, instead of being streamed.
    :ivar ping_interval: the monitor interval of Pacemaker's ping resource, in seconds.
    :ivar ping_seconds_per_target: the time that a failed and a successful ping take together.
    """

    corosync_first: bool = True
    agent: bool = False
    drbd: bool = False
    ping_interval: int = 3
    ping_seconds_per_target: int = 3


@dataclass(frozen=True)
class Explicit:
    """The values that the operator has set, which override derived ones. In milliseconds; None if not set.

    :ivar agent: ``failover_agent_timing`` in seconds.
    """

    token: int | None = None
    consensus: int | None = None
    wal_sender_timeout: float | None = None
    wal_receiver_timeout: float | None = None
    wal_receiver_status_interval: float | None = None
    agent: Mapping[str, float] = field(default_factory=dict)


@dataclass(frozen=True)
class Timeouts:
    """The timeouts of one node, by product.

    :ivar conninfo: libpq's parameters for a standby's connection to its primary. They carry the short
        ``wal_sender_timeout``, so that backups and logical subscribers keep the server's long one.
    :ivar warnings: where an explicit value makes the cluster tolerate less than was asked for.
    :ivar conflict: why the explicit values have no safe ordering; empty when they have one.
    """

    tolerance: float
    corosync: dict[str, int]
    pacemaker: dict[str, int]
    postgresql: dict[str, str | int]
    conninfo: str
    drbd: dict[str, int]
    agent: dict[str, float]
    services: dict[str, int]
    warnings: list[str]
    conflict: str


def milliseconds(written: Any, unit: str = "ms") -> float | None:
    """Parse a duration as PostgreSQL does; None if it is invalid.

    :param unit: the unit of a bare number.
    """
    found = None if isinstance(written, bool) else _TIME.fullmatch(str(written))
    if found is None or (found[2] or unit) not in _UNITS:
        return None
    return float(found[1]) * _UNITS[found[2] or unit]


def tolerance_of(written: Any) -> float:
    """Read the tolerance in seconds: 5, "5", 2.5 or "5 s"; the default for no value.

    :raises PghaError: it is not a duration within the range.
    """
    if written is None or not str(written).strip():
        return DEFAULT
    text = written if isinstance(written, bool) else re.sub(r"sec(ond)?s?\s*$", "s", str(written).lower())
    found = milliseconds(text, "s")
    if found is None or not LOWEST <= found / 1000 <= HIGHEST:
        raise PghaError(
            f"{written!r} is not a number of seconds from {LOWEST:g} to {HIGHEST:g}",
            next_step=f"correct {VARIABLE}; the default is {DEFAULT:g}",
        )
    return found / 1000


def hang_seconds(tolerance: float) -> float:
    """Return for how long a primary may make no progress at all before it is replaced (S11)."""
    return max(tolerance, DEFAULT) + 10


def _seconds(ms: float) -> str:
    return f"{round(ms / 1000, 2):g} s"


def _detection(token: float, consensus: int | None) -> float:
    """Return after how many milliseconds Corosync forms a membership without an unresponsive node."""
    return token + (consensus or CONSENSUS_MS)


def _token_within(detection: float, consensus: int | None) -> int:
    """Return the longest token timeout with which an unresponsive node is detected in that time."""
    return int(detection - (consensus or CONSENSUS_MS))


def _reply_age(explicit: Explicit, timeout: float) -> float:
    """Return how old a healthy standby's last reply can be: the WAL sender asks for one at half of its timeout."""
    interval = explicit.wal_receiver_status_interval
    return min((STATUS_INTERVAL_MS if interval is None else interval) or math.inf, timeout / 2)


def _token(tolerance: float, explicit: Explicit, ordered: bool) -> tuple[int, list[str]]:
    """Return Corosync's token timeout; it is lowered to fit an explicit ``wal_sender_timeout``."""
    wanted, sender = round(tolerance * 1000) + TOKEN_SLACK_MS, explicit.wal_sender_timeout
    if explicit.token is not None:
        if explicit.token < tolerance * 1000:
            return explicit.token, [f"corosync_token_ms is {explicit.token}: a longer stall gets a node fenced"]
        return explicit.token, []
    if not ordered or not sender:
        return wanted, []
    fitting = _token_within(sender - _reply_age(explicit, sender) - QUORUM_MARGIN_MS, explicit.consensus)
    if fitting >= wanted:
        return wanted, []
    token = max(fitting, LOWEST_TOKEN_MS)
    return token, [
        f"wal_sender_timeout is {_seconds(sender)}, and Corosync has to detect a lost node before that: its token "
        f"timeout is lowered to {token} ms, and a longer stall gets a node fenced"
    ]


def _connection_timeout(tolerance: float) -> int:
    """Return the seconds after which a standby gives up its connection, for both TCP and ``wal_receiver_timeout``.

    Both need twice the tolerance. TCP retransmits at doubling intervals, so it may need twice the length of an outage
    to recover. An idle primary sends nothing until the WAL receiver pings it, at half of its timeout.
    """
    return math.ceil(2 * tolerance + 3)


def _tcp_retries(tolerance: float) -> int:
    """Return ``net.ipv4.tcp_retries2``, which ends a connection with unacknowledged data. Keepalives do not.

    With 8, the least that RFC 1122 recommends, TCP gives up after about 100 s, and retransmits for at least 51 s.
    One more doubles both. The kernel's default takes 15 minutes.
    """
    return 8 if tolerance <= 50 else 9


def _conninfo(tolerance: float, detection: float, explicit: Explicit) -> str:
    silence = max(tolerance * 1000 + 3000, detection + 2 * QUORUM_MARGIN_MS)
    sender = explicit.wal_sender_timeout
    if sender is None:
        sender = 1000 * math.ceil((silence + _reply_age(explicit, 2 * silence)) / 1000)
    tcp = _connection_timeout(tolerance)
    keepalives = f"keepalives_idle=2 keepalives_interval=1 keepalives_count={tcp - 2}"
    return f"tcp_user_timeout={1000 * tcp} {keepalives} options=-cwal_sender_timeout={round(sender)}"


def _postgresql(tolerance: float, explicit: Explicit) -> tuple[dict[str, str | int], list[str]]:
    """Return the server's settings. The operator's settings override them."""
    receiver_seconds = _connection_timeout(tolerance)
    settings: dict[str, str | int] = {
        "wal_sender_timeout": f"{max(OTHER_SENDERS_MS // 1000, receiver_seconds)}s",
        "wal_receiver_status_interval": f"{STATUS_INTERVAL_MS // 1000}s",
        "wal_receiver_timeout": f"{receiver_seconds}s",
        # The role sends a probe every 2 s.
        "tcp_keepalives_count": math.ceil(tolerance / 2) + 2,
    }
    sender, receiver = explicit.wal_sender_timeout or math.inf, explicit.wal_receiver_timeout or math.inf
    tolerated = {"wal_sender_timeout": sender - _reply_age(explicit, sender), "wal_receiver_timeout": receiver / 2}
    return settings, [
        f"{name} in pgha_postgresql_settings drops the standby after a stall of {_seconds(ms)}"
        for name, ms in tolerated.items()
        if ms < tolerance * 1000
    ]


def _corosync(token: int, consensus: int | None) -> dict[str, int]:
    detection = _detection(token, consensus)
    # The witness forgets a dead node after 1.5 heartbeats and votes only then: that must happen before Corosync forms
    # the new membership, or the failover waits for it.
    heartbeat = max(800, min(int(detection * 0.6 // 100) * 100, 60_000))
    timeout = max(5000, token + 1000, 2 * heartbeat)
    return {
        "token_ms": token,
        "qdevice_heartbeat_ms": heartbeat,
        "qdevice_timeout_ms": timeout,
        "qdevice_sync_timeout_ms": 2 * timeout,
    }


def _drbd(tolerance: float) -> tuple[dict[str, int], list[str]]:
    """Return DRBD's net options, each in its own unit: ``timeout`` and ``ping_timeout`` in tenths of a second."""
    timeout = max(4, math.ceil((tolerance + 5) / DRBD_KO_COUNT))
    options = {
        "timeout": 10 * timeout,
        "ping_int": timeout + 1,
        "connect_int": timeout + 1,
        "ping_timeout": round(10 * min(tolerance + 1, DRBD_LONGEST_PING_TIMEOUT)),
    }
    capped = f"DRBD waits {DRBD_LONGEST_PING_TIMEOUT:g} s at most: a longer stall disconnects the disks until a resync"
    return options, [capped] if tolerance > DRBD_LONGEST_PING_TIMEOUT else []


def _agent(tolerance: float, explicit: Mapping[str, float]) -> tuple[dict[str, float], list[str]]:
    """Return pgha-agent's timing. The windows that protect commits are not derived."""
    standby = max(tolerance + 1, explicit.get("message_max_age", 0))
    if "primary_timeout" in explicit and standby > explicit["primary_timeout"] - AGENT_GAP:
        standby = max(explicit["primary_timeout"] - AGENT_GAP, explicit.get("message_max_age", 1.0))
    standby = explicit.get("standby_timeout", standby)
    timing = {
        "standby_timeout": standby,
        "primary_timeout": max(tolerance + 1, standby) + AGENT_GAP,
        "sync_standby_timeout": tolerance + 0.5,
        "client_network_timeout": tolerance + 2,
        # An explicit unhealthy_timeout is the limit for every kind of unhealthy PostgreSQL.
        "slow_write_timeout": explicit.get("unhealthy_timeout", hang_seconds(tolerance)),
        **explicit,
    }
    short = [f"{name} is {timing[name]:g} s" for name in timing if name in _AGENT_LIMITS and timing[name] < tolerance]
    return timing, [f"with failover_agent_timing, {' and '.join(short)}"] if short else []


def derive(
    tolerance: float = DEFAULT,
    explicit: Explicit | None = None,
    *,
    profile: Profile | None = None,
    ping_targets: int = 1,
) -> Timeouts:
    """Return the timeouts with which a silence shorter than the tolerance has no consequence.

    :param tolerance: seconds.
    """
    explicit, profile = explicit or Explicit(), profile or Profile()
    ordered = profile.corosync_first
    token, of_token = _token(tolerance, explicit, ordered)
    detection = _detection(token, explicit.consensus)
    postgresql, of_postgresql = _postgresql(tolerance, explicit)
    extra = max(0, math.ceil(tolerance - DEFAULT))
    drbd, of_drbd = _drbd(tolerance)
    agent, of_agent = _agent(tolerance, explicit.agent)
    shortfalls = [*(of_agent if profile.agent else of_token), *(of_drbd if profile.drbd else of_postgresql)]
    return Timeouts(
        tolerance=tolerance,
        corosync=_corosync(token, explicit.consensus),
        pacemaker={"extra_seconds": extra, "ping_dampen_seconds": _dampen(tolerance, profile, ping_targets)},
        postgresql=postgresql,
        conninfo=_conninfo(tolerance, detection if ordered else 0, explicit),
        drbd=drbd,
        agent=agent,
        services={
            "agent_watchdog_seconds": max(5, math.ceil(tolerance + 1)),
            "keepalived_check_failures": math.ceil(tolerance / 2) + 1,
            "tcp_retries": _tcp_retries(tolerance),
        },
        warnings=[f"{VARIABLE} is {tolerance:g}, but {one}." for one in shortfalls],
        conflict=_conflict(detection, explicit.wal_sender_timeout) if ordered else "",
    )


def _dampen(tolerance: float, profile: Profile, targets: int) -> int:
    """Return how long a change of connectivity is dampened: the tolerance plus one full round of pings.

    The round that ends an outage comes up to one monitor interval after the last one that failed, and each target costs
    the wait of a failed ping and of a successful one.
    """
    return math.ceil(tolerance) + profile.ping_interval + profile.ping_seconds_per_target * max(targets, 1)


def _conflict(detection: float, sender: float | None) -> str:
    # Zero disables the timeout.
    if not sender or sender >= detection + QUORUM_MARGIN_MS:
        return ""
    return (
        f"Corosync detects a lost node after {_seconds(detection)}, and wal_sender_timeout drops the standby after "
        f"{_seconds(sender)}: an isolated primary would not know yet that it has no quorum. Remove wal_sender_timeout "
        f"from pgha_postgresql_settings, or raise it to at least {(detection + QUORUM_MARGIN_MS) / 1000:g}s"
    )
