# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``place``: through Ansible where its action has a part, and otherwise alone."""

import grp
import os
import pwd
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.local.module_process import ask_ansible, run_call


class Places:
    """Runs the action, and records the modules that it starts."""

    def __init__(self, place: Path) -> None:
        self.place = place
        self.runs: list[str] = []

    def one(self, name: str, **other: Any) -> dict[str, Any]:
        """Return one element of the option ``files``."""
        owner, group = pwd.getpwuid(os.getuid()).pw_name, grp.getgrgid(os.getgid()).gr_name
        return {"path": str(self.place / name), "owner": owner, "group": group, "mode": "0640", **other}

    def run(self, *files: dict[str, Any], flags: tuple[str, ...] = ()) -> dict[str, Any]:
        """Run the action, and return its result."""
        result, self.runs = ask_ansible("place", {"files": files}, self.place, flags)
        return result

    def alone(self, *files: dict[str, Any], check_mode: bool = False) -> dict[str, Any]:
        """Call the function without the action."""
        return run_call("common.deploy.placement.place", {"files": files}, check_mode=check_mode)


@pytest.fixture(name="places")
def _places(tmp_path: Path) -> Places:
    return Places(tmp_path)


def test_all_files_take_no_module_run_and_a_second_run_changes_nothing(places: Places) -> None:
    files = [
        places.one("conf", state="directory", mode="0750"),
        places.one("conf/a", content="grüß dich\n"),
        places.one("b", content="no end of line", mode="0755"),
    ]
    paths = [one["path"] for one in files]
    before = places.alone(*files[::2], check_mode=True)
    assert (before["changed"], before["placed"]) == (True, paths[::2])
    assert list(places.place.iterdir()) == []
    first = places.run(*files)
    assert (first["changed"], first["placed"]) == (True, paths)
    assert places.runs == []
    assert (places.place / "conf/a").read_text(encoding="utf-8") == "grüß dich\n"
    assert (places.place / "b").stat().st_mode & 0o7777 == 0o755
    second = places.alone(*files)
    assert (second["changed"], second["placed"]) == (False, [])


def test_manual_changes_are_shown_and_reverted(places: Places) -> None:
    files = [places.one(name, content=f"{name}\n") for name in "abc"]
    for name, text, mode in (("a", "else\n", 0o640), ("b", "b\n", 0o644), ("c", "c\n", 0o640)):
        (places.place / name).write_text(text)
        (places.place / name).chmod(mode)
    shown = places.run(*files, flags=("--check", "--diff"))
    assert (shown["changed"], len(shown["placed"])) == (True, 2)
    mine = f"{files[0]['owner']}:{files[0]['group']}"
    assert [(one["before"], one["after"]) for one in shown["diff"]] == [
        ("else\n", "a\n"),
        (f"{mine} 0644\nb\n", f"{mine} 0640\nb\n"),
    ]
    assert (places.place / "a").read_text() == "else\n"
    done = places.alone({**files[0], "backup": True}, *files[1:])
    assert done["placed"] == [files[0]["path"], files[1]["path"]]
    assert (places.place / "a").read_text() == "a\n"
    assert (places.place / "b").stat().st_mode & 0o7777 == 0o640
    assert [copy.read_text() for copy in places.place.glob("a.*~")] == ["else\n"]


def test_a_file_that_fails_validation_is_not_written(places: Places) -> None:
    files = [
        places.one("a", content="good\n"),
        places.one("b", content="bad\n", validate="grep -q good %s"),
        places.one("c", content="good\n"),
    ]
    done = places.alone(*files)
    assert done["failed"] is True
    assert done["msg"].startswith(f"Validation of {files[1]['path']} failed; the file was not changed.")
    assert [path.name for path in places.place.iterdir()] == ["a"]


def test_invalid_arguments_are_refused_before_any_write(places: Places) -> None:
    done = places.alone(places.one("a", content="a\n"), places.one("b", content="b\n", mode="u+x"))
    assert done["failed"] is True
    assert "four octal digits" in done["msg"]
    assert list(places.place.iterdir()) == []


def test_a_diff_shows_no_secret_and_entries_can_be_absent_or_left_out(places: Places) -> None:
    (places.place / "key").write_text("former password")
    (places.place / "old/below").mkdir(parents=True)
    done = places.run(
        places.one("key", content="next password", secret=True),
        places.one("other", content="text", only_if=False),
        {"path": str(places.place / "old"), "state": "absent"},
        flags=("--diff",),
    )
    assert len(done["diff"]) == 2
    assert "password" not in str(done)
    assert [path.name for path in places.place.iterdir()] == ["key"]


def test_a_secret_that_a_validator_quotes_is_masked(places: Places) -> None:
    done = places.run(places.one("key", content="next password", secret=True, validate="sh -c 'cat %s >&2; exit 1'"))
    assert done["failed"]
    assert "$REDACTED$" in str(done)
    assert "next password" not in str(done)


def test_a_certificate_is_there_for_the_files_after_it(places: Places) -> None:
    request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.crt"
    subprocess.run(request.split(), cwd=places.place, check=True, capture_output=True)
    ca, key = places.place / "ca.crt", (places.place / "ca.key").read_text()
    wanted = {"names": ["DNS:db1", "IP:192.0.2.1"], "ca_certificate": ca.read_text(), "ca_key": key}
    verify = f"openssl verify -CAfile {ca} -verify_ip 192.0.2.1 -untrusted %s {places.place}/server.crt"
    files = [
        places.one("before", content="first\n"),
        places.one("server", state="certificate", mode="0600", certificate=wanted),
        places.one("after", content=ca.read_text(), validate=verify),
    ]
    paths = [str(places.place / name) for name in ("before", "server.crt", "after")]
    assert places.run(*files, flags=("--check",))["placed"] == paths
    assert not list(places.place.glob("server*"))
    done = places.run(*files)
    assert done["placed"] == paths
    assert key.splitlines()[1] not in str(done)
    assert (places.place / "server.key").stat().st_mode & 0o777 == 0o600
    assert not places.run(*files)["changed"]
    (places.place / "server.key").chmod(0o644)
    assert places.run(*files)["placed"] == paths[1:2]

    own = {"own": {"key": key, "certificate": ca.read_text()}}
    done = places.run({**files[1], "certificate": own}, flags=("--diff",))
    assert (places.place / "server.key").read_text() == key
    assert key.splitlines()[1] not in str(done)
