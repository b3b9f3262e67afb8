# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option of the modules that pause PgBouncer."""

from __future__ import annotations


class ModuleDocFragment:
    """The option ``poolers``."""

    DOCUMENTATION = r"""
options:
  poolers:
    description:
      - PgBouncer instances to pause during the switchover, so that their clients wait instead of getting an error.
        Nothing is stopped unless C(PAUSE) completes on all of them within 5 seconds.
    type: list
    elements: dict
    default: []
    suboptions:
      host:
        description: Its address.
        type: str
        required: true
      port:
        description: Its port.
        type: int
        default: 6432
      user:
        description: One of its C(admin_users).
        type: str
        required: true
      password:
        description: The password of that user.
        type: str
        required: true
      optional:
        description: Skip it if nothing responds on its port, instead of refusing the switchover.
        type: bool
        default: false
        version_added: 0.2.0
      upstream_port:
        description:
          - The port through which it reaches the primary. It is resumed when the same login gets a writable session
            there, or after 5 seconds.
        type: int
        version_added: 0.2.0
      upstream_host:
        description: The address of that port. By default that of the instance.
        type: str
        version_added: 0.2.0
"""
