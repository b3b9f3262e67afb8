# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run by the Python of .venv when it starts: the garbage collector leaves alone what a fork has inherited.

Ansible forks for each task and server. A collection in the child writes to every object of the parent, and the kernel
copies each page for that: an eighth of the controller's time. See ``gc.freeze`` in Python's documentation.
"""

import gc
import os

os.register_at_fork(after_in_child=gc.freeze)
# Most of what Ansible makes stays until it ends: syntax trees of modules, tasks, variables.
gc.set_threshold(50_000)
