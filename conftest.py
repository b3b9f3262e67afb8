# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings for every pytest run."""

import gc

import hypothesis
import pytest

# The time an example takes depends on the machine's load, not on the code.
hypothesis.settings.register_profile("untimed", deadline=None)
hypothesis.settings.load_profile("untimed")


# Before -m selects by marker.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    """Mark as slow all but the first case of each test with ``slow_variants``."""
    seen = set()
    for item in items:
        if item.get_closest_marker("slow_variants"):
            if item.function in seen:
                item.add_marker("slow")
            seen.add(item.function)


def pytest_collection_finish():
    """Keep the garbage collector off the imported modules: in each fork, it would copy all their pages."""
    gc.freeze()
