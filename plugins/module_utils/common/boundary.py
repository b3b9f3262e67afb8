# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The error boundary of a module: the only place where typed errors become ``fail_json``."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from .errors import PghaError, system_refused
from .system import environment


def finish(module: AnsibleModule, work: Callable[[], dict[str, Any]]) -> None:
    """Run the work, and exit the module with its result or its error."""
    # The user's own task may name it.
    environment.reset("PGPASSFILE")
    try:
        result = work()
    except PghaError as error:
        module.fail_json(**error.as_result())
    except OSError as refused:
        module.fail_json(**system_refused(refused).as_result())
    # Ansible has deprecated them as a key of the result.
    for warning in result.pop("warnings", ()):
        module.warn(warning)
    module.exit_json(**result)


def run_module(arguments: Mapping[str, Any], work: Callable[[AnsibleModule], dict[str, Any]], **options: Any) -> None:
    """Validate the arguments, and :func:`finish`. The work also runs in check mode, unless the options rule that out.

    :param options: further ones of ``AnsibleModule``.
    """
    module = AnsibleModule(argument_spec=arguments, **{"supports_check_mode": True, **options})
    finish(module, lambda: work(module))
