# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The author and the attributes of the collection's modules: check mode, diff mode and idempotence.

A module with less support overrides that attribute under its own ``attributes:`` key.
"""

from __future__ import annotations


class ModuleDocFragment:
    """The common attributes; ``INFO`` is for read-only modules, and ``DRILL`` for the steps of a drill."""

    DOCUMENTATION = r"""
author:
  - pgha.cluster contributors (@pgha)
options: {}
attributes:
  check_mode:
    support: full
    description: Can run in check mode and predict changes without modifying the target.
  diff_mode:
    support: full
    description: Returns what changed, or would change in check mode, as readable before and after text.
  idempotent:
    support: full
    description: A second run on the same state changes nothing and reports C(changed=false).
"""

    INFO = r"""
author:
  - pgha.cluster contributors (@pgha)
options: {}
attributes:
  check_mode:
    support: full
    description: The module is read-only, so check mode makes no difference.
  diff_mode:
    support: N/A
    description: The module is read-only, so there is no diff.
  idempotent:
    support: N/A
    description: The module is read-only and never reports a change.
"""

    DRILL = r"""
options: {}
attributes:
  check_mode:
    support: none
    description: A drill does not run in check mode.
  diff_mode:
    support: none
    description: It changes no configuration.
"""

    INTERNAL = r"""
author:
  - pgha.cluster contributors (@pgha)
options: {}
notes:
  - Internal. It is a step of the collection's playbooks, and may change in any release.
"""
