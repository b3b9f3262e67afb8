# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the local tests that start PostgreSQL on one of its versions, with the tools of Debian testing."""

import argparse
import os
import re
import subprocess
import sys
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.model.versions import PRERELEASE, RELEASED

from .support import builds

TESTS = Path(__file__).resolve().parent
SUITES = {15: "bookworm", 17: "trixie", 18: "forky", PRERELEASE: "experimental"}
"""Debian's builds have ICU, translations and pg_cron. The other versions come from conda-forge."""
PREVIOUS = {18: "17.10", 19: "18.6"}
"""From which the indexes are upgraded. pg_upgrade can fail from a minor release that is younger than its own."""
STARTS_POSTGRESQL = re.compile(
    r"support\.local(\.| import .*)(backups|busy_postgres|legacy|moves|postgres|proxies|publisher|sites)\b"
)


def programs_of(version: int) -> Path:
    """Return the directory of a version's programs."""
    if (installed := Path(f"/usr/lib/postgresql/{version}/bin")).joinpath("initdb").exists():
        return installed
    return builds.from_debian(version, SUITES[version]) if version in SUITES else builds.prefix(str(version)) / "bin"


def missing_features(programs: Path) -> list[str]:
    """Return the markers of the tests that this build cannot run."""
    options = builds.pg_config(programs, "--configure")
    has = {
        "pg_cron": builds.has_pg_cron(programs),
        "icu": "--without-icu" not in options,
        "translations": "--enable-nls" in options,
    }
    return [marker for marker, present in has.items() if not present]


def use_tools(tools: dict[Path, Path]) -> None:
    """Put programs in the place of the host's, for this process and its children only."""
    os.unshare(os.CLONE_NEWNS)
    subprocess.run(["mount", "--make-rslave", "/"], check=True)
    for place, program in tools.items():
        subprocess.run(["mount", "--bind", program, place], check=True)


def main() -> None:
    """Fetch what is missing, and become pytest."""
    parser = argparse.ArgumentParser(prog="python -m tests.versions", description=__doc__, allow_abbrev=False)
    parser.add_argument("version", type=int, choices=(*RELEASED, PRERELEASE))
    parser.add_argument("pytest", nargs=argparse.REMAINDER, help="options for pytest, and files in place of all")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("these tests need root")
    programs = programs_of(options.version)
    previous = builds.prefix(PREVIOUS[options.version]) / "bin" if options.version in PREVIOUS else programs
    use_tools(builds.newest_tools())
    if missing := missing_features(programs):
        print(f"NOT RUN, because {programs} lacks it: the tests marked {', '.join(missing)}", flush=True)
    files = [path for path in sorted(TESTS.glob("local/**/test_*.py")) if STARTS_POSTGRESQL.search(path.read_text())]
    selection = [f"--override-ini=testpaths={' '.join(str(path.relative_to(TESTS.parent)) for path in files)}"]
    selection += ["-m", " and ".join(f"not {marker}" for marker in missing)]
    os.environ |= {"PGHA_TEST_POSTGRES": str(programs), "PGHA_TEST_OLD_POSTGRES": str(previous)}
    os.environ.pop("PYTHONPATH", None)
    os.execv(sys.executable, [sys.executable, "-m", "pytest", *selection, *options.pytest])


if __name__ == "__main__":
    main()
