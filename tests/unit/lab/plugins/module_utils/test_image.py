# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of lab servers and its name."""

from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.image import (
    Images,
    build_argv,
    reference,
)


def test_the_name_depends_on_every_input() -> None:
    name = reference("bookworm", ["a", "b"], {"etc/x": b"1"})
    assert name.startswith("localhost/pgha-lab:bookworm-")
    assert name == reference("bookworm", ["b", "a"], {"etc/x": b"1"})
    others = {
        reference("trixie", ["a", "b"], {"etc/x": b"1"}),
        reference("bookworm", ["a"], {"etc/x": b"1"}),
        reference("bookworm", ["a", "b"], {"etc/x": b"2"}),
        reference("bookworm", ["a", "b"], {"etc/y": b"1"}),
    }
    assert len(others | {name}) == 5


def test_the_build_names_no_host_and_leaves_no_shared_host_key() -> None:
    argv = build_argv("trixie", ["b", "a"], Path("/files"), Path("/root.tar"))
    assert argv[-2:] == ["trixie", "/root.tar"]
    assert "--include=a,b" in argv
    assert any("ssh_host_" in word and word.startswith("--customize-hook=rm") for word in argv)


class FakeRunner:
    """A runner that records its commands and fails the configured one."""

    def __init__(self, fails: str = "") -> None:
        self.fails = fails
        self.ran: list[str] = []

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        self.ran.append(" ".join(argv[:2]))
        return Completed(1 if argv[0] == self.fails else 0, "", "broken")


def test_a_failed_build_imports_nothing() -> None:
    runner = FakeRunner(fails="mmdebstrap")
    with pytest.raises(PghaError, match="could not be built"):
        Images(runner).build("name", "bookworm", ["a"], Path("/files"))
    assert runner.ran == ["apt-config shell", "mmdebstrap --quiet"]


@pytest.mark.parametrize(("rc", "exists"), [(0, True), (1, False)])
def test_the_exit_status_of_podman_shows_whether_an_image_exists(rc: int, exists: bool) -> None:
    assert Images(lambda *_args, **_options: Completed(rc, "", "")).exists("name") is exists


def test_a_podman_that_does_not_work_is_not_a_missing_image() -> None:
    with pytest.raises(PghaError, match="podman does not work"):
        Images(lambda *_args, **_options: Completed(125, "", "no cgroups")).exists("name")


@pytest.mark.parametrize(("shown", "accepted"), [("", False), ("CHECK='true'\n", False), ("CHECK='false'\n", True)])
def test_an_expired_mirror_is_accepted_only_if_the_host_accepts_it(shown: str, accepted: bool) -> None:
    ran = []
    Images(lambda argv, **_options: ran.append(argv) or Completed(0, shown, "")).build("name", "forky", [], Path("/"))
    assert any("Valid-Until" in word for word in ran[1]) is accepted
