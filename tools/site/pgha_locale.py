# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run by the Python of .venv when it starts: replaces a locale that Ansible would refuse by C.UTF-8.

SSH passes on the client's locale, and a fresh server has only C.UTF-8.
"""

import locale
import os

BEFORE = locale.setlocale(locale.LC_ALL)
try:
    locale.setlocale(locale.LC_ALL, "")
    ENCODING = locale.getlocale()[1]
except locale.Error, ValueError:
    ENCODING = None
if ENCODING != "UTF-8":
    # Child processes inherit it.
    os.environ["LC_ALL"] = "C.UTF-8"
# The call above was only a probe: each program sets its own locale.
locale.setlocale(locale.LC_ALL, BEFORE)
