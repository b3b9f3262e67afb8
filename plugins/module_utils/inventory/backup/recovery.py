# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the options of ``recover_data.yml`` and ``find_transactions.yml`` into those of ``pgha-backup``. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ...backup.delivery import DRAFT
from ...backup.target import Target
from ...backup.transactions import LIMIT
from ...common.errors import UNCHANGED, PghaError
from ...model.inventory import is_number_in
from .restore_target import MAX_NAME_BYTES, moment

SUFFIX = "_recovered"


def _name(option: str, value: Any) -> str:
    """A name in double quotes means what is between them."""
    name = str(value) if isinstance(value, str | int) else ""
    name = name[1:-1].replace('""', '"') if re.fullmatch('".+"', name) else name
    if not name.isprintable() or not 0 < len(name.encode()) <= MAX_NAME_BYTES or name == DRAFT:
        raise PghaError(f"pgha_{option} must be the name of a database, of at most {MAX_NAME_BYTES} bytes. {UNCHANGED}")
    return name


def recovery_arguments(options: Mapping[str, Any], target: Target) -> list[str]:
    """Return the arguments of the job, from the run options without their prefix."""
    database, dump = _name("recover_database", options["recover_database"]), str(options["recover_dump"])
    if dump and options["recover_into"] != "":
        raise PghaError(f"Set either pgha_recover_into or pgha_recover_dump. {UNCHANGED}")
    if dump and not (re.fullmatch("/.*[^/]", dump) and dump.isprintable()):
        raise PghaError(f"pgha_recover_dump must be the absolute path of a file on the node. {UNCHANGED}")
    usual = database.encode()[: MAX_NAME_BYTES - len(SUFFIX)].decode(errors="ignore") + SUFFIX
    place = f"--dump={dump}" if dump else f"--into={_name('recover_into', options['recover_into'] or usual)}"
    chosen = [f"--{kind}={name}" for kind in ("table", "schema") for name in options[f"recover_{kind}s"]]
    return ["recover-data", *target.arguments(), f"--database={database}", place, *chosen]


def search_arguments(options: Mapping[str, Any]) -> list[str]:
    """The same for a search."""
    if options["search_from"] == "":
        raise PghaError("The search needs a beginning.", next_step="add -e pgha_search_from=<time>")
    since = moment(options["search_from"], "pgha_search_from")
    limit = options.get("search_limit", LIMIT)
    if not is_number_in(limit, range(2**63)):
        raise PghaError(f"pgha_search_limit is {limit!r}; it must be a number of lines, or 0 for all.")
    arguments = ["search", f"--since={since.timestamp()}"]
    if limit != LIMIT:
        arguments.append(f"--limit={limit}")
    if str(options["search_to"]).lower() in ("", "now", "latest"):
        return arguments
    if (until := moment(options["search_to"], "pgha_search_to")) < since:
        raise PghaError("pgha_search_to is before pgha_search_from.")
    return [*arguments, f"--until={until.timestamp()}"]
