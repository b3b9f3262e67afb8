# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An own build is tried before a deploy changes anything. The journeys run a real one."""

import shutil
import subprocess
import tempfile
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import own_build, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.tests.support.local.postgres import binaries


def script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@pytest.fixture
def instance():
    """A prefix whose programs run the real ones."""
    real = binaries()
    with tempfile.TemporaryDirectory(prefix="pgha-", dir="/tmp") as name:
        for directory in (Path(name), Path(name, "bin"), Path(name, "lib")):
            directory.mkdir(exist_ok=True)
            directory.chmod(0o755)
        for program in own_build.PROGRAMS:
            script(Path(name, "bin", program), f'exec {real / program} "$@"')
        Path(name, "lib/plpgsql.so").touch(0o644)
        yield Instance(bin_directory=f"{name}/bin", version=pgdata.major_version(real))


def refusal(instance):
    with pytest.raises(PghaError) as refused:
        own_build.verify(instance)
    return refused.value


def test_a_build_must_be_complete_and_of_the_version(instance):
    own_build.verify(instance)
    assert f"set postgresql_version: {instance.version}," in refusal(replace(instance, version=14)).next_step
    assert "lacks every program" in refusal(replace(instance, bin_directory="/opt/none/bin")).message
    (instance.binaries / "pg_rewind").unlink()
    assert "lacks pg_rewind." in refusal(instance).message


@pytest.mark.parametrize(
    ("text", "reason"),
    [('[ "$1" = -C ] && echo; exit 0', "has no TLS"), ("echo libicu is missing >&2; exit 127", "does not run")],
)
def test_a_server_that_cannot_serve_is_refused(instance, text, reason):
    script(instance.binaries / "postgres", text)
    assert reason in refusal(instance).message


@pytest.mark.parametrize("place", ["bin/pg_controldata", "lib/plpgsql.so", "bin", "."])
def test_code_that_postgres_could_replace_is_refused_and_the_advice_works(instance, place):
    shutil.chown(instance.binaries.parent / place, "postgres")
    refused = refusal(instance)
    assert "only root may change" in refused.message
    subprocess.run(["sh", "-c", refused.next_step.removesuffix(". Nothing was changed.")], check=True)
    own_build.verify(instance)


def test_the_wrappers_find_the_build_and_a_packages_files_stay(instance, tmp_path):
    wrappers, directory = tmp_path / "bin", tmp_path / "lib" / str(instance.version) / "bin"
    wrappers.mkdir()
    for name in ("psql", "pg_dump", "createlang"):
        (wrappers / name).symlink_to("../share/postgresql-common/pg_wrapper")

    def links(*, check_mode=False):
        arguments = {"wrappers": wrappers, "packaged": tmp_path / "lib", "check_mode": check_mode}
        return own_build.link_clients(instance, **arguments)["changed"]

    assert links(check_mode=True) and not directory.exists()
    assert [links(), links()] == [True, False]
    for name in ("psql", "pg_dump"):
        (directory / name).unlink()
    (directory / "psql").symlink_to("/opt/former/bin/psql")
    (directory / "pg_dump").write_text("of a package")
    assert links()
    assert sorted(path.name for path in directory.iterdir()) == ["pg_dump", "psql"]
    assert (directory / "psql").readlink() == instance.binaries / "psql"
    assert (directory / "pg_dump").read_text() == "of a package"
