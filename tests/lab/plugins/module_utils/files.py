# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a lab: SSH keys, hardware identities and BMC configuration."""

from __future__ import annotations

import secrets
import string
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.common.files import write_atomically
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner, output_of

from . import san
from .model import Lab, Server

# IPMI 2.0 allows 20 characters, IPMI 1.5 only 16.
PASSWORD_LENGTH = 16
KEY_SECONDS = 60.0

BMC_COMMANDS = """\
mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02 persist_sdr
mc_enable 0x20
"""


@dataclass(frozen=True)
class File:
    """One desired file. Its path is relative to the lab's directory."""

    path: str
    content: str
    mode: int = 0o644


def bmc_configuration(lab: Lab, server: Server, password: str) -> str:
    """Return the ipmi_sim configuration of a server's BMC."""
    methods = "\n".join(
        f"    allowed_auths_{level} none md2 md5 straight" for level in ("callback", "user", "operator", "admin")
    )
    return f"""\
name "{server.name}"
set_working_mc 0x20
  startlan 1
    addr {server.bmc_address} {server.bmc_port}
    priv_limit admin
{methods}
    guid {lab.identity(server).bytes_le.hex()}
  endlan
  chassis_control "{lab.directory}/server {server.name}"
  user 1 false "" "" user 10 none md2 md5 straight
  user 2 true "{server.bmc_username}" "{password}" admin 10 none md2 md5 straight
"""


def directories(lab: Lab) -> list[tuple[str, int]]:
    """Return the directories of a lab with their modes. Their contents are preserved."""
    inside = (("hardware/dmi/id", 0o755), ("journal", 0o755), ("bmc", 0o700), ("cut", 0o755), ("interfaces", 0o755))
    shared = [("disks", 0o700)] if any(disk.shared for server in lab.servers for disk in server.disks) else []
    return [
        ("ssh", 0o700),
        *shared,
        *((f"{server.name}/{path}", mode) for server in lab.servers for path, mode in inside),
    ]


def server_files(lab: Lab, server: Server, password: str) -> Iterable[File]:
    """Return the files of one server."""
    interfaces = {network.name: network.interface for network in lab.networks}
    yield File(f"{server.name}/hardware/dmi/id/product_uuid", f"{lab.identity(server)}\n", 0o444)
    yield File(f"{server.name}/bmc/lan.conf", bmc_configuration(lab, server, password), 0o600)
    yield File(f"{server.name}/bmc/commands", BMC_COMMANDS)
    for network in server.addresses:
        yield File(f"{server.name}/interfaces/{network}", interfaces[network] + "\n")
    for name, content in san.files(lab, server).items():
        yield File(f"{server.name}/{name}", content)


def known_hosts(lab: Lab, public_keys: Mapping[str, str]) -> File:
    """Return the lab's known_hosts file, so that no host key has to be trusted on first use."""
    return File(
        "known_hosts",
        "".join(
            f"{address} {' '.join(public_keys[server.name].split()[:2])}\n"
            for server in lab.servers
            for address in server.addresses.values()
        ),
    )


class LabFiles:
    """The files of one lab on disk."""

    def __init__(self, lab: Lab, runner: Runner) -> None:
        self.lab = lab
        self.runner = runner
        self.root = Path(lab.directory)

    def keys(self) -> dict[str, str]:
        """Return path and comment of every ssh key."""
        servers = {f"{server.name}/ssh_host_ed25519_key": server.name for server in self.lab.servers}
        return {"ssh/id_ed25519": f"lab {self.lab.name}", **servers}

    def missing(self) -> list[str]:
        """Return the missing items among those created only once: directories, keys and the password."""
        wanted = [path for path, _mode in directories(self.lab)]
        wanted += [f"{path}.pub" for path in self.keys()] + ["bmc_password"]
        return [path for path in wanted if not (self.root / path).exists()]

    def outdated(self) -> list[File]:
        """Return the files that are missing or differ. Requires the keys and the password."""
        password = (self.root / "bmc_password").read_text(encoding="utf-8").strip()
        public_keys = {
            server.name: (self.root / server.name / "ssh_host_ed25519_key.pub").read_text(encoding="utf-8")
            for server in self.lab.servers
        }
        wanted = [file for server in self.lab.servers for file in server_files(self.lab, server, password)]
        wanted.append(known_hosts(self.lab, public_keys))
        return [file for file in wanted if not self._is_current(file)]

    def _is_current(self, file: File) -> bool:
        path = self.root / file.path
        return path.exists() and path.read_text(encoding="utf-8") == file.content

    def create(self) -> None:
        """Create the missing directories, keys and password."""
        for path, mode in directories(self.lab):
            (self.root / path).mkdir(mode=mode, parents=True, exist_ok=True)
        for path, comment in self.keys().items():
            if not (self.root / f"{path}.pub").exists():
                self._generate_key(self.root / path, comment)
        if not (self.root / "bmc_password").exists():
            letters = string.ascii_letters + string.digits
            text = "".join(secrets.choice(letters) for _position in range(PASSWORD_LENGTH))
            self.write(File("bmc_password", text + "\n", 0o600))

    def _generate_key(self, path: Path, comment: str) -> None:
        path.unlink(missing_ok=True)
        argv = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", str(path)]
        output_of(argv, "An SSH key of the lab could not be generated.", timeout=KEY_SECONDS, runner=self.runner)

    def write(self, file: File) -> None:
        """Write one file atomically, with its final mode from the start."""
        write_atomically(self.root / file.path, file.content, file.mode)
