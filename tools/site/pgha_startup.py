# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the Python of .venv does when it starts. `pgha.start` lists the functions."""

import locale
import os
import warnings
lazy import ctypes
lazy import signal

# The numbers of the system calls are the same on every architecture.
PIDFD_SEND_SIGNAL, PIDFD_OPEN = 424, 434


def choose_locale() -> None:
    """Replace a locale that Ansible would refuse by C.UTF-8.

    SSH passes on the client's locale, and a fresh server has only C.UTF-8.
    """
    before = locale.setlocale(locale.LC_ALL)
    try:
        locale.setlocale(locale.LC_ALL, "")
        encoding = locale.getlocale()[1]
    except locale.Error, ValueError:
        encoding = None
    if encoding != "UTF-8":
        # Child processes inherit it.
        os.environ["LC_ALL"] = "C.UTF-8"
    # The call above was only a probe: each program sets its own locale.
    locale.setlocale(locale.LC_ALL, before)


def hide_dsa_warning() -> None:
    """Hide a warning with which every playbook would begin: Ansible imports what cryptography 51 deprecates."""
    warnings.filterwarnings("ignore", "DSA is deprecated", module=r"ansible(_collections)?\.")


def add_pidfd_calls() -> None:
    """Let the tests run the servers' code. Debian's Python has these calls, and a portable build may lack them."""
    if not hasattr(os, "pidfd_open"):
        vars(os)["pidfd_open"] = lambda pid, flags=0: _syscall(PIDFD_OPEN, pid, flags)
        vars(signal)["pidfd_send_signal"] = lambda pidfd, number: _syscall(PIDFD_SEND_SIGNAL, pidfd, number, 0, 0)


def _syscall(*arguments: int) -> int:
    result: int = ctypes.CDLL(None, use_errno=True).syscall(*map(ctypes.c_long, arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result
