# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where errors stop: a module's work runs inside, typed errors become ``fail_json`` once and here only.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from .errors import PghaError


def system_refused(refused: OSError) -> PghaError:
    """The error for a file or a program that the system did not let us have, where nobody expected it."""
    return PghaError(
        "The system refused an operation.",
        said=str(refused),
        next_step="see that the path exists, that this user may use it and that there is room; then run this again",
    )


def finish(module: AnsibleModule, work: Callable[[], dict[str, Any]]) -> None:
    """Run the work and end the module with its result, or with the error it raised."""
    try:
        result = work()
    except PghaError as error:
        module.fail_json(**error.as_result())
    except OSError as refused:
        module.fail_json(**system_refused(refused).as_result())
    module.exit_json(**result)
