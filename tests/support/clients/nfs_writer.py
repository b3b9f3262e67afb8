# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on an NFS client: holds a lock on a file, and appends and syncs numbered records through it.

Prints each acknowledged record's number and time. Any error ends it, so a lost lock or a stale handle is noticed.
"""

import fcntl
import itertools
import os
import sys
import time


def main(path: str) -> None:
    """Write until terminated."""
    file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o644)
    fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    for number in itertools.count(1):
        os.write(file, f"{number}\n".encode())
        os.fsync(file)
        print(number, time.time(), flush=True)
        time.sleep(0.05)


if __name__ == "__main__":
    main(sys.argv[1])
