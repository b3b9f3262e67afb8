# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the collection's errors from a filter."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from ansible.errors import AnsibleFilterError

from ..module_utils.common.errors import PghaError


@contextlib.contextmanager
def filter_errors() -> Iterator[None]:
    """Raise a PghaError as a filter error, with the message that a module would fail with."""
    try:
        yield
    except PghaError as error:
        # No cause, or Ansible would print the message twice.
        raise AnsibleFilterError(error.as_result()["msg"]) from None
