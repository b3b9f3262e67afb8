# SPDX-License-Identifier: GPL-3.0-or-later
"""The module capacity_info."""

import shutil

from ansible_collections.pgha.cluster.plugins.modules import capacity_info


def test_it_reads_a_containers_limit_and_the_disk_of_a_future_directory(tmp_path):
    files = {"limit": "536870912\n", "none": "max\n", "sizing.conf": "# Sized.\nwork_mem = '5MB'\n"}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    found = capacity_info.work(tmp_path / "a/b", tmp_path / "sizing.conf", (tmp_path / "none", tmp_path / "limit"))[
        "capacity"
    ]
    assert (found["memory"], found["settings"]) == (512 << 20, {"work_mem": "5MB"})
    assert found["disk"] == shutil.disk_usage(tmp_path).total
