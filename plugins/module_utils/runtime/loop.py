# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event loop of our services, and the workers that do its I/O. See docs/adr/node-runtime.md."""

from __future__ import annotations

import contextlib
import logging
import math
import os
import queue
import select
import threading
import time
import weakref
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import Future
from typing import Any, NamedTuple, NoReturn, TypeVar

from ..common.errors import PghaError, one_line
from .sd_notify import keep_alive

T = TypeVar("T")
READ, WRITE = select.POLLIN, select.POLLOUT
RETRY_SECONDS, ALIVE_SECONDS = 1.0, 10.0
LATE_POLL_SECONDS = 0.5


class Wakeup:
    """A sleep that another thread, a signal handler or a descriptor can end."""

    def __init__(self) -> None:
        self.descriptor = os.eventfd(0, os.EFD_NONBLOCK | os.EFD_CLOEXEC)
        weakref.finalize(self, os.close, self.descriptor).atexit = False

    def set(self) -> None:
        """End the current sleep, or else the next."""
        os.eventfd_write(self.descriptor, 1)

    def wait(self, seconds: float, watched: Mapping[int, int]) -> list[int]:
        """Return the descriptors that are ready, with its own if it was set."""
        poll = select.poll()
        for descriptor, events in {**watched, self.descriptor: READ}.items():
            poll.register(descriptor, events)
        ready = [one for one, _events in poll.poll(None if seconds == math.inf else max(seconds, 0) * 1000)]
        if self.descriptor in ready:
            os.eventfd_read(self.descriptor)
        return ready


class Worker:
    """Repeats a blocking step in a thread of its own.

    :param step: returns the seconds until the next one.
    :param watched: returns the descriptors that end that pause when they become readable.
    """

    def __init__(self, name: str, step: Callable[[], float], watched: Callable[[], Iterable[int]] = tuple) -> None:
        self.step, self._watched, self._wakeup, self._stopped = step, watched, Wakeup(), False
        self.thread = threading.Thread(target=self._run, name=name, daemon=True)

    def start(self) -> None:
        """Begin the first step."""
        self.thread.start()

    def wake(self) -> None:
        """Begin another step as soon as possible."""
        self._wakeup.set()

    def stop(self) -> None:
        """Begin no further step."""
        self._stopped = True
        self.wake()

    def _run(self) -> None:
        while not self._stopped:
            try:
                self._wakeup.wait(self.step(), dict.fromkeys(self._watched(), READ))
            except Exception:
                # Any error, such as a failed fork, may be temporary. Meanwhile the last result grows stale.
                logging.getLogger(self.thread.name).exception("the worker %s has failed", self.thread.name)
                time.sleep(RETRY_SECONDS)


def run_workers(workers: Iterable[Worker]) -> NoReturn:
    """Be a service that consists of them."""
    for worker in workers:
        worker.start()
    while True:
        keep_alive()
        time.sleep(ALIVE_SECONDS)


class ErrorLog:
    """Lets a service go on after an error, and logs that once, until it changes or ends.

    :ivar current: the last error of each job; empty after a success.
    """

    def __init__(self, log: logging.Logger) -> None:
        self._log, self.current = log, dict[str, str]()

    @contextlib.contextmanager
    def __call__(self, job: str) -> Iterator[None]:
        """Run a job."""
        text = ""
        try:
            yield
        except (PghaError, OSError) as error:
            if (text := one_line(error)) != self.current.get(job):
                self._log.warning("%s: %s", job, text)
        self.current[job] = text


class _Source(NamedTuple):
    handle: Callable[[], object]
    events: int
    always: bool


class Loop:
    """Calls the handlers of descriptors, and hands blocking work to a thread.

    :ivar waiting: :meth:`wait_for` has not returned yet.
    """

    def __init__(self) -> None:
        self._sources: dict[int, _Source] = {}
        self._handling: set[int] = set()
        self._wakeup, self._finished = Wakeup(), Wakeup()
        self._jobs: queue.SimpleQueue[tuple[Callable[[], Any], Future[Any]]] = queue.SimpleQueue()
        self._job: Future[Any] | None = None
        self._thread: threading.Thread | None = None
        self.waiting = False

    def watch(self, descriptor: int, handle: Callable[[], object], events: int = READ, *, always: bool = False) -> None:
        """Set the handler of a descriptor.

        :param always: it is also called during :meth:`wait_for`.
        """
        self._sources[descriptor] = _Source(handle, events, always)

    def forget(self, descriptor: int) -> None:
        """Remove the handler of a descriptor, before that is closed."""
        self._sources.pop(descriptor, None)

    def wake(self) -> None:
        """End :meth:`sleep`, from any thread or a signal handler."""
        self._wakeup.set()

    def _serve(self, wakeup: Wakeup, seconds: float) -> bool:
        sources = {
            one: source
            for one, source in self._sources.items()
            if one not in self._handling and (source.always or not self.waiting)
        }
        ready = wakeup.wait(seconds, {one: source.events for one, source in sources.items()})
        for one in ready:
            if one in sources and self._sources.get(one) is sources[one]:
                with contextlib.ExitStack() as handled:
                    self._handling.add(one)
                    handled.callback(self._handling.discard, one)
                    sources[one].handle()
        return wakeup.descriptor in ready

    def sleep(self, seconds: float) -> bool:
        """Wait for the next events and handle them; return whether :meth:`wake` was called."""
        self._thread = threading.current_thread()
        return self._serve(self._wakeup, seconds)

    def _work(self) -> None:
        while True:
            work, job = self._jobs.get()
            try:
                job.set_result(work())
            except Exception as error:
                job.set_exception(error)
            self._finished.set()

    def wait_for(self, work: Callable[[], T], late: Callable[[float], None]) -> T:
        """Return the result of blocking work, and keep handling events. Outside the loop's thread it is a plain call.

        :param late: called again and again with the seconds waited. If it raises, the work continues unattended.
        :raises TimeoutError: such work has not ended, and must not be overtaken.
        """
        if threading.current_thread() is not self._thread:
            return work()
        if self._job is None:
            threading.Thread(target=self._work, name="loop I/O", daemon=True).start()
        elif not self._job.done():
            raise TimeoutError("an earlier write still hangs")
        job: Future[T] = Future()
        self._job, self.waiting, began = job, True, time.monotonic()
        self._jobs.put((work, job))
        try:
            while not job.done():
                late(time.monotonic() - began)
                self._serve(self._finished, LATE_POLL_SECONDS)
        finally:
            self.waiting = False
        return job.result()
