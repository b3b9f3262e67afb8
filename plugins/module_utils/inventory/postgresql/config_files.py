# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serialises the values for configuration files on the controller, so that a mistake cannot stop a deploy halfway.

Pure.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ...common.errors import PghaError
from ...common.hooks import parse_proxy
from ...corosync.render import sections
from ...postgres.config.conf_file import render_settings
from ...postgres.config.hba_file import entries, ident_lines, shadowed
from ..schema import VARIABLES
from ..variables import canonical
from .certificates import alternative_names
from .instance_rules import limit_lines


def _hooks(written: Any) -> None:
    hooks = canonical("hooks", written)
    if not isinstance(hooks, Mapping) or not all(
        name in VARIABLES["hooks"].keys and isinstance(value, str) for name, value in hooks.items()
    ):
        raise PghaError(
            "pgha_hooks: must be a mapping with a command, one webhook, its webhook_proxy and mail addresses"
        )
    try:
        shlex.split(hooks.get("command", ""))
    except ValueError as error:
        raise PghaError(f"pgha_hooks: the command cannot be split into words: {error}") from error
    # The message does not quote the URL, which is often a password.
    if hooks.get("webhook") and not re.match(r"https?://[^/\s]+", hooks["webhook"], re.IGNORECASE):
        raise PghaError("pgha_hooks: the webhook must be a URL that starts with http:// or https://")
    if hooks.get("webhook_proxy"):
        try:
            parse_proxy(hooks["webhook_proxy"])
        except ValueError as error:
            raise PghaError(f"pgha_hooks: {error}") from None


def _quoted_settings(written: Any) -> Iterator[str]:
    """Find values that were copied from postgresql.conf with their quotes. In a command, the shell removes those."""
    settings = canonical("postgresql_settings", written)
    for name, value in settings.items() if isinstance(settings, Mapping) else ():
        if isinstance(value, str) and not name.endswith("_command") and re.fullmatch(r"'([^']|'')*'", value.strip()):
            yield (
                f"pgha_postgresql_settings: {name}: the single quotes would become part of the value, because the "
                "deploy adds those of postgresql.conf; remove them"
            )


SERIALISERS: dict[str, Callable[[Any], object]] = {
    "pgha_postgresql_settings": lambda value: render_settings(
        canonical("postgresql_settings", value), "pgha_postgresql_settings"
    ),
    "pgha_hooks": _hooks,
    "postgresql_hba": entries,
    "postgresql_ident": ident_lines,
    "postgresql_limits": limit_lines,
    "postgresql_tls_names": alternative_names,
    "corosync_settings": sections,
}
"""By the name of the variable."""


def check_config_files(nodes: Iterable[Mapping[str, Any]]) -> list[str]:
    """Serialise every value, and return the warnings.

    :param nodes: for each node, the values of those variables in ``SERIALISERS`` that it has.
    :raises PghaError: with every variable that cannot be serialised.
    """
    problems, warnings = [], []
    for variables in nodes:
        for name, value in variables.items():
            try:
                SERIALISERS[name](value)
            except PghaError as error:
                problems += error.message.splitlines()
            else:
                warnings += shadowed(value) if name == "postgresql_hba" else []
        problems += _quoted_settings(variables.get("pgha_postgresql_settings"))
    if problems:
        raise PghaError(
            "The inventory has values that cannot be written to a configuration file:\n"
            + "\n".join(f"  - {problem}" for problem in dict.fromkeys(problems)),
            next_step="correct the inventory and run this again. No host was changed.",
        )
    return list(dict.fromkeys(warnings))
