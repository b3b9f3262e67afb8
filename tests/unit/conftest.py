# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps these tests fast: one that starts a program belongs in tests/local."""

import subprocess

# Its import runs ldconfig, and Ansible's first error would import it in the middle of a test.
import ansible.utils.display  # noqa: F401
import pytest
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils import gateway, image


@pytest.fixture(autouse=True)
def _no_programs(monkeypatch):
    def refuse(*_arguments, **_options):
        pytest.fail("this test starts a process: move it to tests/local")

    monkeypatch.setattr(subprocess.Popen, "_execute_child", refuse)
    monkeypatch.setattr("os.fork", refuse)


@pytest.fixture(autouse=True)
def _own_lab_locks(monkeypatch, tmp_path_factory):
    """A lab on this machine holds the real lock for as long as it builds an image."""
    for module in (gateway, image):
        monkeypatch.setattr(module, "LOCKS", tmp_path_factory.getbasetemp())
