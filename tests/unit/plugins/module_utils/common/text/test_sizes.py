# SPDX-License-Identifier: GPL-3.0-or-later
"""Sizes as people type them."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.text.sizes import size, size_in_bytes


@pytest.mark.parametrize("written", ["1536MB", "1.5 GiB", " 1536m\n", "1.5g", 1610612736, "1572864 kB"])
def test_every_spelling_gives_the_same_size(written):
    assert (size_in_bytes(written), size(written)) == (1536 << 20, "1536MB")


@pytest.mark.parametrize("written", ["", None, True, "-1MB", "1,5GB", "1e3", "MB", "1 2MB", "1PB"])
def test_anything_else_is_left_for_validation(written):
    assert (size_in_bytes(written), size(written)) == (None, written)
