#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets keys of Patroni's dynamic configuration."""

from __future__ import annotations

DOCUMENTATION = r"""
module: patroni_config
short_description: Set keys of Patroni's dynamic configuration
version_added: 0.2.0
description:
  - Changes the configuration of all members through the REST API of this node, which the role C(patroni) has set up.
  - Other keys stay as they are, and so do further entries of a list.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  settings:
    description: The keys and their values.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Turn on synchronous mode
  pgha.cluster.patroni_config:
    settings:
      synchronous_mode: true
"""

RETURN = r"""
"""

import json
from collections.abc import Mapping
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.patroni.gateway import Gateway
from ..module_utils.patroni.settings import merged


def work(gateway: Gateway, wanted: Mapping[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Read the configuration, and change it if it differs."""
    before = gateway.configuration()
    after = merged(before, wanted)
    if after != before and not check_mode:
        gateway.configuration({key: after[key] for key in wanted})
    old, new = (json.dumps({key: one.get(key) for key in wanted}, indent=2, sort_keys=True) for one in (before, after))
    return {"changed": after != before, "diff": {"before": f"{old}\n", "after": f"{new}\n"}}


def main() -> None:
    """Entry point."""
    arguments = {"settings": {"type": "dict", "required": True}}
    run_module(arguments, lambda module: work(Gateway.load(), module.params["settings"], check_mode=module.check_mode))


if __name__ == "__main__":
    main()
