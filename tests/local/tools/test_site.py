# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `make venv` adds to its Python: Ansible starts whatever language a login brings along."""

import os
import subprocess
import sys
import sysconfig

import pytest
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

SITE = PROJECT / "tools" / "site"
# As Python itself reads the directory when it starts; -S leaves out the copy that .venv may have already.
BEGIN = f"import site; site.addsitedir({str(SITE)!r}); "
SAY = "import locale, os; import ansible.cli; print(locale.getlocale()[1], os.environ.get('LC_ALL'))"
PACKAGES = {"PYTHONPATH": sysconfig.get_path("purelib")}


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("language", "said"),
    [
        pytest.param({"LANG": "xx_XX.UTF-8"}, "UTF-8 C.UTF-8", id="not installed here"),
        pytest.param({"LC_ALL": "xx_XX.UTF-8"}, "UTF-8 C.UTF-8", id="not installed, for everything"),
        pytest.param({"LC_TIME": "xx_XX.UTF-8", "LANG": "C.UTF-8"}, "UTF-8 C.UTF-8", id="not installed, for the time"),
        pytest.param({"LC_ALL": "POSIX"}, "UTF-8 C.UTF-8", id="not UTF-8"),
        pytest.param({"LANG": "C.UTF-8"}, "UTF-8 None", id="as it may be"),
        pytest.param({}, "UTF-8 None", id="none"),
    ],
)
def test_ansible_starts_in_any_language(language: dict[str, str], said: str) -> None:
    others = {name: value for name, value in os.environ.items() if name != "LANG" and not name.startswith("LC_")}
    argv = [sys.executable, "-S", "-c", BEGIN + SAY]
    done = subprocess.run(argv, env=others | PACKAGES | language, capture_output=True, text=True, check=False)
    assert (done.stdout.strip(), done.stderr) == (said, "")
