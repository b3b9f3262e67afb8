# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the User Mode Linux kernel and the Debian root disk that lab machines boot.

The machines of all labs share the disk, each with its own copy-on-write file. It is cached in a podman volume that is
named after a checksum of its inputs.
"""

from __future__ import annotations

import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner

from .gateway import QUERY_SECONDS
from .image import BUILD_SECONDS, FRESH_HOOKS, NO_CLUSTER, QUIET_HOOK, build_step, contents, digest, podman_has

# The volume's mount point in a machine's container.
MOUNT_POINT = "/lab/base"
ROOT = "root.img"
ROOT_SIZE = "5G"
# Allows for a slow mirror and a busy host.
GUEST_SECONDS = 2 * BUILD_SECONDS
KERNEL = "user-mode-linux"
# The first release whose kernel intercepts system calls with seccomp. Older ones use ptrace, which makes every process
# start and system call four to five times slower.
KERNEL_RELEASE = "forky"
# The package lists of a testing release expire after a few days, but a lagging mirror is good enough here. Their
# signatures are still verified.
_LISTS_OF_ANY_AGE = 'Acquire::Check-Valid-Until "false"'
# The package lists are kept, because fetching them takes a machine almost a minute.
LISTS = "lists"

# Debian enables what it installs. A Corosync that starts alone forms a one-node cluster, and a PostgreSQL that starts
# at boot may be an old primary, so only the units needed to reach the server are enabled. machine-id is empty rather
# than missing, because a first boot would enable all units again.
_PRESET = "/etc/systemd/system-preset/00-lab.preset"
_ENABLED = (
    *("ssh.service", "logrotate.timer", "own-name.service", "own-settings.service"),
    *("sys-class.mount", "sys-class-net.mount", "sys-class-block.mount", "san.service"),
)
_DISABLE_SERVICES = (
    f'mkdir -p "$1"{Path(_PRESET).parent}',
    f'printf "enable %s\\n" {" ".join(_ENABLED)} > "$1"{_PRESET}',
    f'echo "disable *" >> "$1"{_PRESET}',
    'systemctl --root="$1" --quiet preset-all',
    f'rm "$1"{_PRESET}',
    QUIET_HOOK,
    'ln -sf /lib/systemd/system/poweroff.target "$1"/etc/systemd/system/ctrl-alt-del.target',
    ': > "$1"/etc/machine-id',
    'rm -f "$1"/etc/postgresql-common/createcluster.conf',
    'rm "$1"/etc/systemd/system/firmware.service "$1"/etc/systemd/system/hardware.service',
)
# The kernel is built for a newer release than its container runs, so it brings its own C library.
_LOADER = "ld-linux-x86-64.so.2"
_LIBRARIES = (_LOADER, "libc.so.6")


@dataclass(frozen=True)
class Recipe:
    """The inputs of a machine's root disk.

    :ivar files: directories that are copied over the root file system, in order.
    """

    release: str
    packages: Sequence[str]
    files: Sequence[str]

    @property
    def volume(self) -> str:
        """The name of the volume, which changes whenever an input changes."""
        files = {
            f"{number}/{name}": content
            for number, directory in enumerate(self.files)
            for name, content in contents(Path(directory)).items()
        }
        words = (
            self.release,
            KERNEL_RELEASE,
            ROOT_SIZE,
            LISTS,
            *sorted(self.packages),
            *NO_CLUSTER,
            *_DISABLE_SERVICES,
        )
        return f"pgha-lab-machine-{self.release}-{digest([*words, *FRESH_HOOKS], files)}"


def kernel_argvs(directory: Path) -> list[list[str]]:
    """Return the commands that fetch the kernel and link it to the libraries in the volume."""
    fetched, linux = f"{directory}/kernel", f"{directory}/linux"
    return [
        [
            *("mmdebstrap", "--quiet", "--variant=extract", f"--aptopt={_LISTS_OF_ANY_AGE}"),
            *(f"--include={KERNEL}", KERNEL_RELEASE, fetched),
        ],
        ["cp", f"{fetched}/usr/bin/linux.uml", linux],
        ["cp", "--dereference", *(f"{fetched}/usr/lib/x86_64-linux-gnu/{name}" for name in _LIBRARIES), str(directory)],
        ["patchelf", "--set-interpreter", f"{MOUNT_POINT}/{_LOADER}", "--set-rpath", MOUNT_POINT, linux],
    ]


def root_argv(recipe: Recipe, directory: Path) -> list[str]:
    """Return the command that builds the root file system, with the modules of the kernel that was fetched."""
    hooks = [
        *(f"sync-in {files} /" for files in recipe.files),
        *FRESH_HOOKS,
        *_DISABLE_SERVICES,
        f"sync-in {directory}/kernel/usr/lib/uml /usr/lib",
    ]
    packages = ",".join(sorted(recipe.packages))
    return [
        *("mmdebstrap", "--quiet", "--variant=minbase", f"--skip=cleanup/apt/{LISTS}", f"--include={packages}"),
        *(f"--essential-hook={hook}" for hook in NO_CLUSTER),
        *(f"--customize-hook={hook}" for hook in hooks),
        *(recipe.release, f"{directory}/root"),
    ]


class Volumes:
    """The podman volumes that machines boot from."""

    def __init__(self, runner: Runner) -> None:
        self.runner = runner

    def _run(self, argv: list[str], timeout: float = QUERY_SECONDS) -> str:
        return build_step(self.runner, "The root disk of the lab's machines", argv, timeout)

    def _path(self, name: str) -> Path:
        return Path(self._run(["podman", "volume", "inspect", "--format", "{{.Mountpoint}}", name]))

    def exists(self, name: str) -> bool:
        """Return whether a volume exists and is complete."""
        return podman_has(self.runner, "volume", name) and (self._path(name) / ROOT).exists()

    def build(self, recipe: Recipe) -> None:
        """Build a volume. The disk is renamed last, so that an interrupted build leaves none."""
        if not podman_has(self.runner, "volume", recipe.volume):
            self._run(["podman", "volume", "create", recipe.volume])
        if not podman_has(self.runner, "volume", recipe.volume):
            raise PghaError(f"The volume {recipe.volume} is missing after its creation.", next_step="run this again")
        directory = self._path(recipe.volume)
        draft = directory / f"{ROOT}.new"
        draft.unlink(missing_ok=True)
        with tempfile.TemporaryDirectory(prefix="pgha-lab-", dir="/var/tmp") as parent:
            for argv in (*kernel_argvs(Path(parent)), root_argv(recipe, Path(parent))):
                self._run(argv, GUEST_SECONDS)
            self._run(["mke2fs", "-q", "-t", "ext4", "-d", f"{parent}/root", str(draft), ROOT_SIZE], GUEST_SECONDS)
            self._run(["cp", *(f"{parent}/{name}" for name in ("linux", *_LIBRARIES)), str(directory)])
        draft.replace(directory / ROOT)
