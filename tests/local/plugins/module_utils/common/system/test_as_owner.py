# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step runs as PostgreSQL's user, and its caller gets what it returns or raises."""

import os
import pwd
import signal

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError, PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import OWNER, as_owner

pytestmark = pytest.mark.skipif(
    os.geteuid() != 0 or OWNER not in [user.pw_name for user in pwd.getpwall()], reason="needs root and PostgreSQL"
)


def test_a_result_larger_than_the_pipe_is_returned():
    assert as_owner(lambda size: (os.getuid(), bytes(size)), 2**20) == (pwd.getpwnam(OWNER).pw_uid, bytes(2**20))


def test_an_error_keeps_its_class_and_its_parts():
    def fail():
        raise ParseError("No LSN", where="line 3", said="x")

    with pytest.raises(ParseError, match=r"^No LSN \(at line 3\)$") as raised:
        as_owner(fail)
    assert (raised.value.where, raised.value.said) == ("line 3", "x")


def test_a_killed_step_is_an_error():
    with pytest.raises(PghaError, match="ended without a result"):
        as_owner(lambda: os.kill(os.getpid(), signal.SIGKILL))
