# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A process group of Corosync, through libcpg: membership changes and messages arrive as events."""

from __future__ import annotations

import ctypes
import functools
import math
import time
from collections.abc import Callable
from ctypes import POINTER, byref, c_size_t, c_uint32, c_uint64, c_void_p
from typing import Any

from ..runtime.loop import RETRY_SECONDS, Worker

OK, TRY_AGAIN = 1, 6
MODEL_V1, WITH_FIRST_RING, DISPATCH_ALL, AGREED = 1, 1, 2, 2
BUSY_SECONDS = 0.05


class _Name(ctypes.Structure):
    _fields_ = (("length", c_uint32), ("value", ctypes.c_char * 128))


class _Ring(ctypes.Structure):
    _fields_ = (("node", c_uint32), ("sequence", c_uint64))


class _Buffer(ctypes.Structure):
    _fields_ = (("base", ctypes.c_char_p), ("length", c_size_t))


_MESSAGE = ctypes.CFUNCTYPE(None, c_uint64, c_void_p, c_uint32, c_uint32, c_void_p, c_size_t)
_GROUP = ctypes.CFUNCTYPE(None, c_uint64, c_void_p, *(POINTER(c_uint32 * 3), c_size_t) * 3)
_RING = ctypes.CFUNCTYPE(None, c_uint64, _Ring, c_uint32, POINTER(c_uint32))


class _Model(ctypes.Structure):
    _fields_ = (("model", c_uint32), ("message", _MESSAGE), ("group", _GROUP), ("ring", _RING), ("flags", c_uint32))


class Group:
    """Each member has one current message. Only its worker calls Corosync, which may hang.

    :param on_members: called when a node has joined or left, or Corosync has started or stopped.
    :param on_message: called when :attr:`messages` has changed.
    :ivar messages: by the node and the process of their sender. One goes when its sender does.
    """

    def __init__(
        self, name: str, on_members: Callable[[], None], on_message: Callable[[], None] = lambda: None
    ) -> None:
        self._name, self._on_members, self._on_message = _Name(len(name), name.encode()), on_members, on_message
        self._model = _Model(MODEL_V1, _MESSAGE(self._message), _GROUP(self._group), _RING(self._ring), WITH_FIRST_RING)
        self._handle = c_uint64()
        self._descriptors: list[int] = []
        self._nodes: set[int] = set()
        self._own = self._sent = b""
        self.messages: dict[tuple[int, int], str] = {}
        self.joined_at = -math.inf
        self.worker = Worker("corosync", self._step, lambda: self._descriptors)

    def say(self, text: str) -> None:
        """Set this member's message."""
        if text.encode() != self._own:
            self._own = text.encode()
            self.worker.wake()

    def _message(self, *arguments: Any) -> None:
        node, pid, text, length = arguments[2:]
        self.messages = {**self.messages, (node, pid): ctypes.string_at(text, length).decode(errors="replace")}
        self._on_message()

    def _group(self, _handle: int, _name: int, members: Any, count: int, *_changes: Any) -> None:
        present = {(node, pid) for node, pid, _reason in members[:count]}
        # A new member needs the message too.
        self.messages, self._sent = {one: text for one, text in self.messages.items() if one in present}, b""
        self._on_message()

    def _ring(self, _handle: int, _ring: _Ring, count: int, members: Any) -> None:
        before, self._nodes = self._nodes, set(members[:count])
        self.joined_at = time.monotonic() if self._nodes - before else self.joined_at
        self._on_members()

    def _step(self) -> float:
        cpg, handle, descriptor = _library(), self._handle, ctypes.c_int()
        if self._descriptors:
            result = cpg.cpg_dispatch(handle, DISPATCH_ALL)
        elif cpg.cpg_model_initialize(byref(handle), MODEL_V1, byref(self._model), None) != OK:
            return RETRY_SECONDS
        elif (result := cpg.cpg_join(handle, byref(self._name))) == OK == cpg.cpg_fd_get(handle, byref(descriptor)):
            self._descriptors = [descriptor.value]
        if result == OK and (own := self._own) != self._sent:
            result = cpg.cpg_mcast_joined(handle, AGREED, byref(_Buffer(own, len(own))), 1)
            self._sent = own if result == OK else b""
        if self._descriptors and result in (OK, TRY_AGAIN):
            return math.inf if result == OK else BUSY_SECONDS
        self._descriptors, self._nodes, self.messages, self._sent = [], set(), {}, b""
        self._on_members()
        cpg.cpg_finalize(handle)
        return RETRY_SECONDS


@functools.cache
def _library() -> ctypes.CDLL:
    return ctypes.CDLL("libcpg.so.4")
