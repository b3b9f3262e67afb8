#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the proxies of a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: proxy_info
short_description: Read which proxies are installed and configured
version_added: 0.3.0
description:
  - A proxy that is not installed is reported as such, and is not a failure.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  hba_file:
    description: A C(pg_hba.conf) to read too.
    type: path
"""

EXAMPLES = r"""
- name: Read the versions of the proxies
  pgha.cluster.proxy_info:
  register: found
"""

RETURN = r"""
proxies:
  description:
    - For C(haproxy), C(pgbouncer) and C(pgpool), the C(version) as a list of numbers, empty if it is not installed, and
      whether the collection has C(configured) it. For C(pgbouncer) also the C(pool_mode).
  returned: success
  type: dict
hba:
  description: The TCP entries of O(hba_file), without their options. Empty if there is no such file.
  returned: success
  type: list
  elements: dict
"""

from dataclasses import asdict
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.postgres.config.hba_file import host_entries_in
from ..module_utils.proxy import installed


def work(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Read."""
    path = Path(params["hba_file"] or "")
    text = path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""
    return {"changed": False, "proxies": installed.read(runner), "hba": list(map(asdict, host_entries_in(text)))}


def main() -> None:
    """Entry point."""
    run_module({"hba_file": {"type": "path"}}, lambda module: work(module.params, run))


if __name__ == "__main__":
    main()
