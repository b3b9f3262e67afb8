# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for AnsibleModule."""

from types import SimpleNamespace
from typing import Any, cast

from ansible.module_utils.basic import AnsibleModule


def module_with(check_mode: bool = False, **params: Any) -> AnsibleModule:
    """Return the part of AnsibleModule that a module's logic uses: its parameters and check mode."""
    return cast(AnsibleModule, SimpleNamespace(params=params, check_mode=check_mode, _diff=True, warn=_unexpected))


def _unexpected(text: str) -> None:
    raise AssertionError(f"unexpected warning: {text}")
