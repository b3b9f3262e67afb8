# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every query has a deadline, in every thread."""

import contextlib
import socket
import threading
import time
from collections.abc import Iterator

import psycopg2.extensions
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session, _limited, _limits


@contextlib.contextmanager
def silent_server() -> Iterator[int]:
    """Accept connections and never respond."""
    with socket.socket() as opened:
        opened.bind(("127.0.0.1", 0))
        opened.listen(5)
        yield opened.getsockname()[1]


def test_an_unresponsive_server_times_out() -> None:
    with silent_server() as port:
        began = time.monotonic()
        with pytest.raises(PghaError, match="does not respond"):
            Session(host="127.0.0.1", port=port, user="nobody", patience=0.2)
        assert 0.2 <= time.monotonic() - began < 2


def test_one_thread_does_not_clear_the_deadline_of_another() -> None:
    with silent_server() as port, _limited(60):
        before = _limits.deadline

        def ask() -> None:
            with contextlib.suppress(PghaError):
                Session(host="127.0.0.1", port=port, user="nobody", patience=0.05)

        other = threading.Thread(target=ask)
        other.start()
        other.join(10)
        assert psycopg2.extensions.get_wait_callback() is not None
        assert _limits.deadline == before


def test_a_nested_deadline_restores_the_outer_one() -> None:
    with _limited(60):
        before = _limits.deadline
        with _limited(1):
            assert _limits.deadline != before
        assert _limits.deadline == before
    assert _limits.deadline is None
