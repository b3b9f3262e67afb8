# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop keeps serving while work blocks, and a worker outlives an error."""

import math
import queue
import threading
from unittest.mock import Mock

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.loop import Loop, Wakeup, Worker


def test_only_some_handlers_run_while_work_blocks():
    loop, query, change, released, changed = Loop(), Wakeup(), Wakeup(), threading.Event(), Mock()
    loop.watch(query.descriptor, released.set, always=True)
    loop.watch(change.descriptor, changed)
    loop.sleep(0)
    change.set()
    query.set()
    loop.wake()
    assert loop.wait_for(lambda: released.wait(30), Mock())
    assert not changed.called
    assert loop.sleep(30) and changed.called


def test_late_work_is_not_overtaken():
    loop, released = Loop(), threading.Event()
    loop.sleep(0)
    with pytest.raises(TimeoutError):
        loop.wait_for(released.wait, Mock(side_effect=TimeoutError))
    with pytest.raises(TimeoutError, match="still hangs"):
        loop.wait_for(pytest.fail, Mock())
    released.set()


def test_a_worker_continues_after_an_error_and_when_it_is_woken():
    steps, results = queue.SimpleQueue(), Mock(side_effect=[OSError, math.inf, math.inf])
    worker = Worker("test", lambda: steps.put(1) or results())
    worker.start()
    assert steps.get(timeout=30) and steps.get(timeout=30)
    worker.wake()
    assert steps.get(timeout=30)
    worker.stop()
    worker.thread.join(30)
    assert not worker.thread.is_alive()
