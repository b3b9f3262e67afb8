# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A login other than root on a lab server, and the hardening of a company."""

from pathlib import Path

from .lab import Server

SUDO_USER = "dba"
CREATE = f"""set -e
export DEBIAN_FRONTEND=noninteractive
command -v sudo || {{ apt-get -qq update; apt-get -qq install --no-install-recommends sudo; }}
useradd --create-home --shell /bin/bash {SUDO_USER}
install -d -m 700 -o {SUDO_USER} ~{SUDO_USER}/.ssh
install -m 600 -o {SUDO_USER} /root/.ssh/authorized_keys ~{SUDO_USER}/.ssh/
echo '{SUDO_USER} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/{SUDO_USER}"""


def add_sudo_user(server: Server) -> None:
    """Create a user who logs in with root's key, and may use sudo without a password."""
    server.must(CREATE, timeout=120)


def harden(server: Server) -> None:
    """Make a server that has that user a hardened company image."""
    server.must(Path(__file__).with_name("company_image.sh").read_text(encoding="utf-8"), timeout=180)
