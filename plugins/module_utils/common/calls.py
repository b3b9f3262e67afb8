# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions that a task may call by name. Their signature is their interface. See docs/adr/calls.md."""

from __future__ import annotations

import dataclasses
import enum
import functools
import inspect
import types
import typing
from collections.abc import Callable, Mapping, Sequence
from importlib import import_module
from pathlib import Path
from typing import Any, TypeVar, cast

from .errors import PghaError, system_refused
from .text.redaction import without

Result = dict[str, Any]
Function = TypeVar("Function", bound=Callable[..., Result])
PACKAGE = __name__.removesuffix(".common.calls")
BOOLEANS = {"true": True, "yes": True, "on": True, "1": True, "false": False, "no": False, "off": False, "0": False}


def reads(function: Function) -> Function:
    """Let tasks call a function that changes nothing. It also runs in check mode."""
    vars(function)["acts"] = False
    return function


def acts(function: Function) -> Function:
    """Let tasks call a function that changes something. Check mode skips it, unless it takes ``check_mode``."""
    vars(function)["acts"] = True
    return function


def resolve(name: str) -> Callable[..., Result]:
    """Return the function with this path below ``module_utils``, such as ``backup.job.start``."""
    module, _dot, attribute = name.rpartition(".")
    function: Callable[..., Result] = getattr(import_module(f"{PACKAGE}.{module}"), attribute)
    if not hasattr(function, "acts"):
        raise PghaError(f"A task cannot call {name}.")
    return function


def _converted(kind: Any, value: Any) -> Any:
    origin, parts = typing.get_origin(kind) or kind, typing.get_args(kind)
    if origin in (types.UnionType, typing.Union):
        others = [part for part in parts if part is not type(None)]
        return value if value is None or len(others) > 1 else _converted(others[0], value)
    if origin is typing.Literal:
        return parts[[str(part) for part in parts].index(str(value))]
    if origin in (list, Sequence) and isinstance(value, list):
        return [_converted(parts[0], element) for element in value]
    if origin in (dict, Mapping) and isinstance(value, dict):
        return {key: _converted(parts[1], element) for key, element in value.items()}
    if isinstance(origin, type) and dataclasses.is_dataclass(origin) and isinstance(value, dict):
        return origin(**bind(origin, value))
    if origin is bool:
        return BOOLEANS[str(value).lower()]
    if origin in (str, int, float, Path) and isinstance(value, str | int | float):
        return origin(value)
    if isinstance(origin, enum.EnumType):
        return origin(value)
    if origin is Any:
        return value
    raise TypeError(kind)


def bind(function: Callable[..., Any], arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Convert plain data to the annotated types. None selects the default. Errors show no value: it may be secret."""
    parameters, kinds = inspect.signature(function).parameters, typing.get_type_hints(function)
    if unknown := sorted(arguments.keys() - parameters.keys()):
        raise PghaError(f"{function.__name__} has no argument {unknown[0]}. It takes {', '.join(parameters)}.")
    bound = {}
    for name, parameter in parameters.items():
        if arguments.get(name) is None and parameter.default is not parameter.empty:
            continue
        if name not in arguments:
            raise PghaError(f"{function.__name__} needs the argument {name}.")
        try:
            bound[name] = _converted(kinds[name], arguments[name])
        except (KeyError, TypeError, ValueError):
            raise PghaError(f"The argument {name} of {function.__name__} must be {parameter.annotation}.") from None
    return bound


def call(name: str, arguments: Mapping[str, Any], context: Mapping[str, Any]) -> Result:
    """Call a function, and return the result of the task, even if it has failed.

    :param context: what the run knows, such as ``check_mode``. A function gets those values that it has parameters for.
    """
    try:
        function = resolve(name)
        parameters = inspect.signature(function).parameters
        bound = bind(function, {**{key: context[key] for key in parameters if key in context}, **arguments})
        if vars(function)["acts"] and context["check_mode"] and "check_mode" not in parameters:
            return {"changed": False, "skipped": True, "msg": f"{name} does not support check mode."}
        return {"changed": False, **function(**bound)}
    except PghaError as error:
        return {"failed": True, **error.as_result()}
    except OSError as refused:
        return {"failed": True, **system_refused(refused).as_result()}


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
