#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect a host's configuration and logs."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _support_info
short_description: Collect a host's configuration and logs
description:
  - The result is not yet free of secrets, so run it with C(no_log).
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  hours:
    description: How far the logs go back.
    type: int
    default: 24
"""

EXAMPLES = r"""
- name: Collect a host's configuration and logs
  pgha.cluster._support_info:
    hours: 2
"""

RETURN = r"""
packed:
  description: Compressed JSON in base64, with C(files), C(outputs) and C(logs).
  returned: success
  type: str
"""

import base64
import json
import zlib
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.node import config, support


def work(hours: int, runner: Runner) -> dict[str, Any]:
    """Collect."""
    data = config.load().instance.data_directory if config.PATH.exists() else ""
    found = {
        "files": support.files([f"{data}/postgresql.auto.conf"] if data else []),
        "outputs": support.outputs(runner),
        "logs": support.logs(runner, hours, [f"{data}/log/*"] if data else []),
    }
    return {"changed": False, "packed": base64.b64encode(zlib.compress(json.dumps(found).encode())).decode()}


def main() -> None:
    """Entry point."""
    run_module({"hours": {"type": "int", "default": 24}}, lambda module: work(module.params["hours"], run))


if __name__ == "__main__":
    main()
