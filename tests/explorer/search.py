# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exhaustive breadth-first search over the states of a protocol model. See docs/testing.md."""

import __future__

import contextlib
import inspect
import os
import textwrap
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass, field
from types import CodeType
from typing import Any, NamedTuple, Protocol

LARGE = os.environ.get("PGHA_EXPLORE") == "large"
"""Set by ``make explore``: the tests use their larger bounds."""


class Step[State: Hashable](NamedTuple):
    """A transition.

    :ivar event: one line of a history.
    :ivar unaided: the cluster does this by itself. Not so a fault, a repair, or an action of the operator.
    """

    event: str
    state: State
    unaided: bool = True


class Model[State: Hashable](Protocol):
    """A finite state machine. Its bounds, such as the number of faults left, are part of the state."""

    def initial(self) -> State:
        """Return the first state."""

    def steps(self, state: State) -> Iterable[Step[State]]:
        """Return everything that can happen next."""

    def violation(self, state: State) -> str:
        """Return the safety property that this state breaks; empty if there is none."""

    def single_fault(self, state: State) -> str:
        """Describe the fault despite which writes must resume from this state; empty if they need not."""

    def accepts_writes(self, state: State) -> bool:
        """Return whether a new commit would be acknowledged."""


@dataclass(frozen=True)
class Counterexample:
    """A shortest history that breaks a property."""

    problem: str
    events: tuple[str, ...]

    def __str__(self) -> str:
        return "\n".join([f"{self.problem}, after:", *(f"{n:4}. {event}" for n, event in enumerate(self.events, 1))])


@dataclass(frozen=True)
class Result:
    """What a search has found.

    :ivar unsafe: the first safety violation, which ends the search.
    :ivar outages: by fault, a history after which no unaided steps lead to a state that accepts writes.
    """

    states: int
    unsafe: Counterexample | None = None
    outages: dict[str, Counterexample] = field(default_factory=dict)


def _ancestors(goals: Iterable[int], predecessors: dict[int, list[int]]) -> set[int]:
    pending = list(goals)
    found = set(pending)
    while pending:
        new = set(predecessors.get(pending.pop(), ())) - found
        found |= new
        pending += new
    return found


def explore[State: Hashable](model: Model[State], *, liveness: bool = True, limit: int = 5_000_000) -> Result:
    """Visit every reachable state.

    :raises OverflowError: there are more than ``limit`` states, so the search would prove nothing.
    """
    states = [model.initial()]
    numbers, origins = {states[0]: 0}, [(0, "")]
    predecessors: dict[int, list[int]] = defaultdict(list)

    def history(problem: str, number: int) -> Counterexample:
        events = []
        while number:
            number, event = origins[number]
            events.append(event)
        return Counterexample(problem, tuple(reversed(events)))

    if problem := model.violation(states[0]):
        return Result(1, history(problem, 0))
    # The list is also the queue.
    for number, state in enumerate(states):
        for event, successor, unaided in model.steps(state):
            if (target := numbers.setdefault(successor, len(states))) == len(states):
                states.append(successor)
                origins.append((number, event))
                if problem := model.violation(successor):
                    return Result(len(states), history(problem, target))
            if liveness and unaided and target != number:
                predecessors[target].append(number)
        if len(states) > limit:
            raise OverflowError(history(f"more than {limit} states", len(states) - 1))
    outages: dict[str, Counterexample] = {}
    live = _ancestors((n for n, state in enumerate(states) if liveness and model.accepts_writes(state)), predecessors)
    for number, state in enumerate(states if liveness else ()):
        if number not in live and (fault := model.single_fault(state)) and fault not in outages:
            outages[fault] = history(f"writes never resume while {fault}", number)
    return Result(len(states), outages=outages)


@contextlib.contextmanager
def mutated(function: Callable[..., Any], old: str, new: str) -> Iterator[None]:
    """Disable a rule: replace a piece of a function's source, which must occur exactly once.

    This swaps the code object, so it also affects callers that have imported the function by name. For a property,
    pass its ``fget``. A model that caches decisions must be created inside the block.
    """
    original, source = function.__code__, inspect.getsource(function)
    if source.count(old) != 1:
        raise ValueError(f"{old!r} occurs {source.count(old)} times in {function.__qualname__}")
    changed = "\n" * (original.co_firstlineno - 1) + textwrap.dedent(source.replace(old, new))
    module = compile(changed, original.co_filename, "exec", __future__.annotations.compiler_flag)
    (function.__code__,) = (
        code for code in module.co_consts if isinstance(code, CodeType) and code.co_name == original.co_name
    )
    try:
        yield
    finally:
        function.__code__ = original
