# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a host, for the roles."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy import host_state
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed

SAID = {
    "list": "installed:procps ",
    "--type=service,timer": "Id=a.service\nUnitFileState=enabled\n",
}


def look(place: Path, failing: str = "", asks_with: str = "/bin/sh", **more: str) -> dict[str, Any]:
    def runner(argv: Sequence[str], **_options: Any) -> Completed:
        word = next((word for word in SAID if word in argv), "probe")
        return Completed(int(word == failing), {**SAID, **more}.get(word, ""), f"{word} failed")

    given = {
        "list_packages": ["dpkg", "list"],
        "package_lists": f"{place}/*_Packages*",
        "package_journal": f"{place}/updates/[0-9]*",
        "start_policy": place / "policy-rc.d",
        "filter_probe": [asks_with, "x"],
        "moving": [],
    }
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(host_state, "run", runner)
        return host_state.read(**given)


def test_every_value_is_returned(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(host_state, "NETWORK_SETTING", tmp_path / "tcp_retries2")
    assert look(tmp_path) == {
        "installed": "procps", "running": "a.service", "lists": False, "filters": True,
        "interrupted": False, "barred": False, "process_group": "", "networks": [], "network_settings_writable": False,
    }  # fmt: skip
    (tmp_path / "mirror_main_binary-amd64_Packages.lz4").touch()
    assert look(tmp_path)["lists"] is True
    (tmp_path / "tcp_retries2").touch()
    assert look(tmp_path)["network_settings_writable"] is True


def test_the_start_policy_counts_only_after_an_interrupted_installation(tmp_path: Path) -> None:
    policy, journal = tmp_path / "policy-rc.d", tmp_path / "updates"
    journal.mkdir()
    policy.write_text("#!/bin/sh\nexit 101\n")
    result = look(tmp_path)
    assert (result["interrupted"], result["barred"]) == (False, False)
    (journal / "tmp.i").touch()
    assert look(tmp_path)["interrupted"] is False, "every run leaves this one"
    (journal / "0000").touch()
    result = look(tmp_path)
    assert (result["interrupted"], result["barred"]) == (True, True)
    policy.write_text("#!/bin/sh\nexit 104\n")
    result = look(tmp_path)
    assert (result["interrupted"], result["barred"]) == (True, False)


def test_a_failed_or_missing_filter_probe_is_not_an_error(tmp_path: Path) -> None:
    assert look(tmp_path, "probe")["filters"] is False
    assert look(tmp_path, asks_with=str(tmp_path / "nft"))["filters"] is False


@pytest.mark.parametrize("word", ["list", "--type=service,timer"])
def test_a_failed_query_is_an_error(tmp_path: Path, word: str) -> None:
    with pytest.raises(PghaError, match="Could not query the state of the host") as refused:
        look(tmp_path, word)
    assert "failed" in str(refused.value.said)


def test_files_are_found_by_name_and_by_a_line(tmp_path: Path) -> None:
    (tmp_path / "directory.cfg").mkdir()
    for name, text in {"a.cfg": "x\n  bind :80\n", "b.cfg": "# bind :80\n bind :800", "c": "bind :80"}.items():
        (tmp_path / name).write_text(text)
    assert len(host_state.find(directory=tmp_path, pattern="**/*.cfg")["paths"]) == 2
    assert host_state.find(directory=tmp_path, pattern="*.cfg", line=r"\s*bind .*:80$")["paths"] == [
        f"{tmp_path}/a.cfg"
    ]
    assert host_state.find(directory=tmp_path / "none", pattern="*")["paths"] == []


def test_kernel_settings_are_applied_and_stored_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    kernel, file = {"vm.a": "60", "net.b": "1\t2", "net.c": "0"}, tmp_path / "50-pgha.conf"

    def sysctl(argv: Sequence[str], **_options: Any) -> Completed:
        name, _equals, value = argv[2].partition("=")
        if name not in kernel:
            return Completed(0, "", "No such file or directory")
        kernel[name] = value or kernel[name]
        return Completed(0, f"{kernel[name]}\n", "")

    def apply(check_mode: bool = False, **more: str) -> dict[str, Any]:
        settings = {"vm.a": "1", "net.b": "1 2", "net.c": "True", **more}
        return host_state.set_kernel(settings=settings, file=file, check_mode=check_mode)

    monkeypatch.setattr(host_state, "run", sysctl)
    file.write_text("# mine\nvm.a = 5\nvm.other=3")
    assert apply(check_mode=True) == apply()
    assert file.read_text() == "# mine\nvm.a=1\nvm.other=3\nnet.b=1 2\nnet.c=1\n"
    assert not apply()["changed"]
    kernel["vm.a"] = "60"
    assert (apply()["applied"], kernel["vm.a"]) == (["vm.a=1"], "1")
    with pytest.raises(PghaError, match="refused typo=1"):
        apply(typo="1")
    assert "typo" not in file.read_text()
