# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the automatic rejoin that runs as postgres: the plan of the module pg_standby, with stricter limits."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from pathlib import Path
from typing import Any, TextIO

from ...common.errors import PghaError
from ...postgres import gateway
from ...postgres.disk_space import kept_data, room_advice, spare_bytes
from ...postgres.model import Control
from ...postgres.rebuild import standby
from ...postgres.rebuild.clone import expected_bytes
from ...postgres.rebuild.plan import Decision, NoRoomError, Source
from ...postgres.rebuild.rewind import InaccessibleFileError
from ..catch_up import archive_of

LOG = logging.getLogger("pgha-rejoin")


class NeedsOperatorError(PghaError):
    """The node cannot rejoin until the operator has acted. Nothing was changed."""


class _Job(standby.Job):
    def clone(self, source: Source, progress: TextIO) -> dict[str, Any]:
        """It may follow a failed rewind, for which :func:`check` has asked for less room."""
        _refuse_low_space(self, _clone_bytes(self, source), "a clone")
        return super().clone(source, progress)


def _job(given: Mapping[str, Any]) -> standby.Job:
    defaults = {name: option.get("default") for name, option in standby.ARGUMENTS.items()}
    # No earlier copy is deleted: it may be the last trace of commits whose loss was accepted.
    arguments = {**defaults, "config_file": None, **given, "rewind": True, "keep": 0}
    data, binaries = Path(given["data_directory"]).resolve(), Path(given["bin_directory"])
    return _Job(arguments, data, binaries, LOG.warning, archive=archive_of(given.get("wal_of", "")))


def _clone_bytes(job: standby.Job, source: Source) -> dict[Path, int]:
    """The primary's figure leaves out the databases that the role may not open, and says nothing about each disk."""
    own, parent = expected_bytes(job.data), job.data.parent
    return own | {parent: max(own.get(parent, 0), 0 if source.tablespaces else source.size_bytes or 0)}


def _diverged_bytes(job: standby.Job, source: Source, control: Control) -> int:
    divergence = source.history.switch_point(control.reached_timeline)
    return len(job.rewinder.diverged_segments(control, divergence)) * control.segment_bytes if divergence else 0


def _refuse_low_space(job: standby.Job, needed: Mapping[Path, int], purpose: str) -> None:
    for place, size in needed.items():
        if (missing := size - spare_bytes(place)) > 0:
            advice = room_advice(kept_data(job.data))
            raise NeedsOperatorError(f"{place} needs {missing // 2**20 + 1} MB more free space for {purpose}; {advice}")


def _refuse_low_wal_space(job: standby.Job, segment_bytes: int) -> None:
    """pg_rewind copies the primary's whole pg_wal before it removes anything, and a full disk would force a clone."""
    wal = job.data / "pg_wal"
    copied = gateway.wal_segments(dict(job.rewinder.login)) - {segment.name for segment in wal.iterdir()}
    if (missing := len(copied) * segment_bytes - spare_bytes(wal)) > 0:
        raise NeedsOperatorError(
            f"{wal.resolve()} needs {missing // 2**20 + 1} MB more free space for the primary's WAL; free or add some"
        )


def check(given: Mapping[str, Any]) -> str:
    """Return what the data directory needs, without changing anything.

    :param given: the arguments of pg_standby, whether any ``clone`` is allowed, and how long it has ``waited``.
    :raises NeedsOperatorError: it needs a clone that is not allowed, more disk space, or a file to be removed.
    """
    job = _job(given)
    try:
        step, source, target = job.plan(force=False)
    except standby.CloneNotAllowedError as error:
        advice = "run rebuild_standby.yml, or set pgha_rejoin: clone"
        raise NeedsOperatorError(f"a full clone is needed, because {error}; {advice}") from error
    except InaccessibleFileError as error:
        raise NeedsOperatorError(error.message) from error
    except NoRoomError as error:
        raise NeedsOperatorError(f"{error.message.removesuffix('.')}; {error.next_step}") from error
    if step.decision is Decision.CLONE:
        _refuse_low_space(job, _clone_bytes(job, source), f"a clone, because {step.reason}")
    if step.decision is Decision.REWIND and target.control:
        _refuse_low_space(job, {job.data.parent: _diverged_bytes(job, source, target.control)}, "its diverged WAL")
        _refuse_low_wal_space(job, target.control.segment_bytes)
    return f"{step.decision.value}: {step.reason}"


def converge(given: Mapping[str, Any]) -> str:
    """Rewind or clone, and return what was done and what was kept."""
    result = _job(given).converge()
    return "; ".join([_outcome(result), *result.get("warnings", ())])


def _outcome(result: Mapping[str, Any]) -> str:
    if result.get("moved_aside"):
        return f"it was cloned, and its old data is in {result['moved_aside']}"
    if result.get("diverged_wal"):
        return f"it was rewound in {result['seconds']} s, and its diverged WAL is in {result['diverged_wal']}"
    return "its data needed no change"
