# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks PostgreSQL for its role, after a playbook has changed what ``discover`` found."""

from __future__ import annotations

from ..common.calls import Result, reads
from .info import observe
from .instance import Instance


@reads
def read(instance: Instance) -> Result:
    """Return what the module ``postgres_info`` does."""
    return {"postgres": observe(instance)}
