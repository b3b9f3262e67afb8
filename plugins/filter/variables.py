# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter through which playbooks and roles read the ``pgha_*`` variables."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.common.errors import PghaError
from ..module_utils.inventory import variables


def normalise(value: Any, name: str) -> Any:
    """Return the canonical form of the value of ``pgha_<name>``."""
    try:
        return variables.normalise(name, value)
    except PghaError as error:
        raise AnsibleFilterError(error.as_result()["msg"]) from None


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return them by name."""
        return {"normalise": normalise}
