# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a secret argument of a called function out of its result, as ``no_log`` does for the option of a module."""

from __future__ import annotations

import functools
from collections.abc import Callable
from typing import Any, cast

from .calls import Function
from .errors import PghaError
from .text.redaction import without


def _masked(value: Any, secret: str) -> Any:
    if isinstance(value, dict):
        return {key: _masked(inner, secret) for key, inner in value.items()}
    if isinstance(value, list | tuple):
        return [_masked(inner, secret) for inner in value]
    return without(value, [secret]) if isinstance(value, str) else value


def hiding(parameter: str) -> Callable[[Function], Function]:
    """Mask the value of a keyword argument in the result and in an error: PostgreSQL quotes a statement that fails."""

    def decorate(function: Function) -> Function:
        @functools.wraps(function)
        def call(**arguments: Any) -> Any:
            try:
                return _masked(function(**arguments), arguments[parameter])
            except PghaError as error:
                raise PghaError(**_masked(error.as_result()["error"], arguments[parameter])) from None

        return cast("Function", call)

    return decorate
