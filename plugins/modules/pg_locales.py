#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates the locales of databases."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_locales
short_description: Generate the locales that databases need
version_added: 0.3.0
description:
  - Generates each missing locale so that a running PostgreSQL can use it. That needs the package C(locales).
  - Fails if the character set of a locale is not the encoding of its database.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  databases:
    description: Mappings with C(locale), and optionally C(encoding), which is UTF8 by default.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Generate a locale
  pgha.cluster.pg_locales:
    databases: [{locale: de_DE.UTF-8}]
"""

RETURN = r"""
generated:
  description: The locales that were missing.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import Runner, run
from ..module_utils.postgres.config import locales


def work(params: dict[str, Any], runner: Runner, *, check_mode: bool) -> dict[str, Any]:
    """Generate and check."""
    lacking = locales.missing(runner, (database["locale"] for database in params["databases"]))
    for locale in () if check_mode else lacking:
        locales.generate(runner, locale)
    for database in params["databases"]:
        locale = database["locale"]
        if why := locales.mismatch(database.get("encoding", "UTF8"), locale, locales.charset_of(runner, locale)):
            raise PghaError(f"pgha_databases: {why}.")
    return {"changed": bool(lacking), "generated": lacking}


def main() -> None:
    """Entry point."""
    arguments = {"databases": {"type": "list", "elements": "dict", "required": True}}
    run_module(arguments, lambda module: work(module.params, run, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
