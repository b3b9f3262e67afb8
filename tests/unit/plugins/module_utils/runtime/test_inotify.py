# SPDX-License-Identifier: GPL-3.0-or-later
"""The watch of a directory."""

import select

from ansible_collections.pgha.cluster.plugins.module_utils.runtime.inotify import DirectoryWatch


def test_it_follows_a_directory_that_is_missing_and_then_replaced(tmp_path):
    watch = DirectoryWatch([data := tmp_path / "data"])
    watch.renew()
    for number in range(2):
        data.mkdir()
        watch.renew()
        assert not select.select(watch.descriptors, [], [], 0)[0]
        (data / "postmaster.pid").touch()
        assert select.select(watch.descriptors, [], [], 0)[0]
        data.rename(tmp_path / f"old-{number}")
