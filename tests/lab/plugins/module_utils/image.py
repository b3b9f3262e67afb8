# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the container image of lab servers: a minimal Debian, cached by a checksum of its inputs."""

from __future__ import annotations

import contextlib
import hashlib
import tempfile
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import file_lock
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner

from .gateway import LOCKS, QUERY_SECONDS

BUILD_SECONDS = 900.0
VALID_UNTIL = "Acquire::Check-Valid-Until"
REPOSITORY = "localhost/pgha-lab"

# Files that must differ between servers, or that come from the build host.
FRESH_HOOKS = ('rm -f "$1"/etc/ssh/ssh_host_* "$1"/etc/hosts "$1"/etc/hostname',)
QUIET_HOOK = (
    'systemctl --root="$1" --quiet mask apt-daily.timer apt-daily-upgrade.timer console-getty.service getty.target'
)
_HOOKS = (
    *FRESH_HOOKS,
    'systemctl --root="$1" --quiet enable hardware.service own-name.service firmware.service',
    QUIET_HOOK,
)
NO_CLUSTER = (
    'mkdir -p "$1"/etc/postgresql-common',
    'echo "create_main_cluster = false" > "$1"/etc/postgresql-common/createcluster.conf',
)
"""Must precede the PostgreSQL packages, which would otherwise create and start a default cluster."""


def _preinstall(packages: Sequence[str]) -> list[str]:
    """Return the hooks that install further packages, and enable none of their services."""
    if not packages:
        return []
    return [
        *NO_CLUSTER,
        'cp -a "$1"/etc/systemd/system "$1"/tmp/units',
        'chroot "$1" apt-get install -qq --no-install-recommends -oDPkg::Options::=--force-unsafe-io '
        + " ".join(sorted(packages)),
        'rm -r "$1"/etc/systemd/system && mv "$1"/tmp/units "$1"/etc/systemd/system',
        'rm "$1"/etc/postgresql-common/createcluster.conf',
    ]


def contents(directory: Path) -> dict[str, bytes]:
    """Return every file below a directory."""
    return {
        str(path.relative_to(directory)): path.read_bytes() for path in sorted(directory.rglob("*")) if path.is_file()
    }


def digest(words: Iterable[str], files: dict[str, bytes]) -> str:
    """Return a short checksum of strings and files."""
    total = hashlib.sha256()
    for word in words:
        total.update(word.encode() + b"\0")
    for name, content in sorted(files.items()):
        total.update(name.encode() + b"\0" + hashlib.sha256(content).digest())
    return total.hexdigest()[:12]


def reference(release: str, packages: Sequence[str], files: dict[str, bytes], preinstalled: Sequence[str] = ()) -> str:
    """Return the image's name, which changes whenever an input changes."""
    return f"{REPOSITORY}:{release}-{digest((release, *sorted(packages), *_HOOKS, *_preinstall(preinstalled)), files)}"


def build_argv(
    release: str, packages: Sequence[str], files: Path, target: Path, preinstalled: Sequence[str] = ()
) -> list[str]:
    """Return the command that builds the root file system, from the release's usual sources with security updates."""
    hooks = [f"sync-in {files} /", *_HOOKS, *_preinstall(preinstalled)]
    # Without the package lists, a deploy would fetch them on each server.
    skipped = ["--skip=cleanup/apt/lists"] if preinstalled else []
    return [
        *("mmdebstrap", "--quiet", "--variant=minbase", *skipped, f"--include={','.join(sorted(packages))}"),
        *(f"--customize-hook={hook}" for hook in hooks),
        *(release, str(target)),
    ]


def build_lock() -> contextlib.AbstractContextManager[None]:
    """Serialise builds, so that a second run finds the image already built."""
    return file_lock(LOCKS / "pgha-lab-image.lock")


def podman_has(runner: Runner, kind: str, name: str) -> bool:
    """Return whether an image or a volume exists; podman exits with 1 if not."""
    done = runner(["podman", kind, "exists", name], timeout=QUERY_SECONDS)
    if done.rc not in (0, 1):
        raise PghaError("podman does not work on this host.", ran=["podman", kind, "exists"], said=done.stderr)
    return done.rc == 0


def build_step(runner: Runner, what: str, argv: list[str], timeout: float = BUILD_SECONDS) -> str:
    """Run one command of a build, and return its output. The error quotes only the end of a long one."""
    done = runner(argv, timeout=timeout)
    if done.rc != 0:
        raise PghaError(
            f"{what} could not be built.",
            ran=argv,
            said=(done.stderr or done.stdout)[-2000:],
            next_step="check that `apt-get update` works, then run this again",
        )
    return done.stdout.strip()


class Images:
    """The podman images on this host."""

    def __init__(self, runner: Runner) -> None:
        self.runner = runner
        self._run = partial(build_step, runner, "The image of the lab's servers")

    def exists(self, name: str) -> bool:
        """Return whether an image exists."""
        return podman_has(self.runner, "image", name)

    def _apt_options(self) -> list[str]:
        """The servers use this host's mirror, so they accept its expired snapshots if this host does."""
        done = self.runner(["apt-config", "shell", "CHECK", f"{VALID_UNTIL}/b"], timeout=QUERY_SECONDS)
        return [f'--aptopt={VALID_UNTIL} "false"'] if "false" in done.stdout else []

    def build(
        self, name: str, release: str, packages: Sequence[str], files: Path, preinstalled: Sequence[str] = ()
    ) -> None:
        """Build an image. It is tagged last, so that an interrupted build leaves none."""
        with tempfile.TemporaryDirectory(prefix="pgha-lab-", dir="/var/tmp") as directory:
            archive = Path(directory) / "root.tar"
            program, *words = build_argv(release, packages, files, archive, preinstalled)
            self._run([program, *self._apt_options(), *words])
            self._run(
                [
                    *("podman", "import", "--quiet", "--change", 'CMD ["/sbin/init"]'),
                    *("--change", "STOPSIGNAL SIGRTMIN+3", str(archive), name),
                ]
            )
