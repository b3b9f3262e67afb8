# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster's part in a logical move, and what can be wrong with it.

Pure. The status, the metrics and the node's alerts share these rules.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from .backups import age
from .codes import Code
from .findings import Finding
from .site import LAG_SECONDS

ROLE = "pgha_move"
"""The superuser on both sides. The schema, the publication and the subscription have the same name."""
COPY_AGAIN = "copy_again"


@dataclass(frozen=True)
class MoveView:
    """What a primary knows.

    :ivar peer: the name of the other side; empty without a move.
    :ivar writable: this side takes the application's writes.
    :ivar switching: a promotion runs, or was interrupted.
    :ivar streaming: every database is replicated.
    :ivar problem: why not; also empty where only the record was read.
    :ivar broken: only a new copy helps.
    """

    peer: str = ""
    writable: bool = False
    switching: bool = False
    streaming: bool = False
    lag_bytes: int | None = None
    lag_seconds: float | None = None
    problem: str = ""
    broken: bool = False

    @property
    def follows(self) -> bool:
        """Whether this side is the read-only copy."""
        return bool(self.peer) and not self.writable

    def describe(self) -> str:
        """Return one line for the status."""
        if self.writable:
            return f"logical move: this cluster takes the writes, and {self.peer} is its copy"
        lag = f", {self.lag_bytes} bytes and {self.lag_seconds or 0:.1f} s behind" if self.streaming else ""
        return f"logical move: this cluster is a read-only copy of {self.peer}{lag}"

    def problems(self) -> Iterator[Finding]:
        """Yield what is wrong."""
        if not self.peer:
            return
        if self.switching:
            yield Finding(
                Code.PROMOTION_INCOMPLETE, f"a promotion with {self.peer} runs or was interrupted, and may block writes"
            )
        elif self.problem and self.writable:
            yield Finding(Code.STANDBY_CLUSTER_ABSENT, f"{self.peer} does not follow: {self.problem}")
        elif self.problem:
            again = "; it must be copied again" if self.broken else ""
            yield Finding(Code.SOURCE_NOT_STREAMING, f"this cluster does not follow {self.peer}: {self.problem}{again}")
        elif (self.lag_seconds or 0) > LAG_SECONDS:
            yield Finding(Code.STANDBY_CLUSTER_LAGGING, f"it is {age(self.lag_seconds or 0)} behind {self.peer}")
