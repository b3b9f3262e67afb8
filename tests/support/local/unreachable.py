# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of a host that refuses every connection at once."""

import atexit
import socket

# It is bound and does not listen, so no other program can have the port.
_REFUSING = socket.socket()
_REFUSING.bind(("127.0.0.1", 0))
atexit.register(_REFUSING.close)
UNREACHABLE = {"ansible_host": "127.0.0.1", "ansible_port": _REFUSING.getsockname()[1]}
