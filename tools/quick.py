# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make quick`: the linters, the types and the unit tests for what changed.

It takes the tests that are next to a change, and not every test that the change could break: nearly all of them import
``common`` and ``model`` through some other module. `make check` runs the rest.
"""

import argparse
import ast
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

ROOT = Path(__file__).resolve().parents[1]
PACKAGE = "ansible_collections.pgha.cluster."
META = "tests/meta/"
MIRRORS = ("tests/unit/", "tests/local/")
UNIT = (*MIRRORS, META)
SETTINGS = ("conftest.py", "pyproject.toml", "requirements.txt", "ansible.cfg", ".ansible-lint", ".yamllint")
"""Files that can affect any check."""
LINTED = ("playbooks/", "roles/", "molecule/", "meta/", "tests/lab/roles/", "tests/lab.yml")
TYPED = ("plugins/", "roles/", "tests/lab/", "tests/runner.py", "tools/")
SHELL = re.compile(r"^#!.*\b(ba)?sh$|^# shellcheck shell=", re.MULTILINE)


@dataclass(frozen=True)
class Step:
    """One command."""

    name: str
    argv: Sequence[str]


def changed_paths(base: str | None) -> list[str]:
    """Return the paths that differ from the commit ``base``, sorted and relative to the project's root.

    Uncommitted, untracked and deleted files count, and a renamed file counts under both names. If ``base`` is on
    another branch, the comparison starts at the common ancestor.

    :param base: None means the uncommitted changes, or else the last commit.
    :raises ValueError: git refused, as it does for an unknown commit.
    """
    found = _diff("HEAD") | _git("ls-files", "-z", "--others", "--exclude-standard")
    if base is not None:
        found |= _diff(f"{base}...HEAD")
    elif not found:
        found = _git("show", "-z", "--name-only", "--no-renames", "--first-parent", "--format=", "HEAD")
    return sorted(found)


def _diff(revisions: str) -> set[str]:
    return _git("diff", "-z", "--name-only", "--no-renames", "--end-of-options", revisions, "--")


def _git(*arguments: str) -> set[str]:
    done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise ValueError(f"git {' '.join(arguments)}: {done.stderr.strip()}")
    return set(done.stdout.split("\0")) - {""}


def dotted(path: str) -> str:
    """Return the name of a Python file within the collection."""
    return path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def imports(path: str, source: str) -> Iterator[str]:
    """Yield the names that a file imports, as :func:`dotted` spells them."""
    try:
        tree = ast.parse(source)
    except SyntaxError:
        # ruff reports it.
        return
    for node in ast.walk(tree):
        if isinstance(node, ast.ImportFrom):
            package = PurePosixPath(path).parts[: -node.level] if node.level else ()
            module = ".".join([*package, *filter(None, [node.module])]).removeprefix(PACKAGE)
            yield module
            yield from (f"{module}.{alias.name}" for alias in node.names)


class Sources:
    """The Python files of a tree."""

    def __init__(self, root: Path) -> None:
        paths = [path for top in ("plugins", "tests", "tools") for path in (root / top).rglob("*.py")]
        self.texts = {str(path.relative_to(root)): path.read_text(encoding="utf-8") for path in paths}
        self.tests = {path for path in self.texts if path.startswith(UNIT) and Path(path).name.startswith("test_")}

    def importers(self, path: str) -> set[str]:
        """Return the files that import this one."""
        name = dotted(path)
        word = name.rpartition(".")[2]
        return {other for other, text in self.texts.items() if word in text and name in imports(other, text)}

    def below(self, directory: str) -> set[str]:
        """Return the tests of a directory and its subdirectories."""
        places = tuple(f"{top}{directory}/" for top in (*MIRRORS, "tests/"))
        return {test for test in self.tests if test.startswith(places)}

    def naming(self, *words: str) -> set[str]:
        """Return the tests whose text has all of these words."""
        return {test for test in self.tests if all(word in self.texts[test] for word in words)}

    def own_tests(self, path: str) -> set[str]:
        """Return the file if it is a test, or else the test that mirrors it."""
        file = PurePosixPath(path.removeprefix("tests/"))
        mirrored = file.parent / f"test_{file.stem.replace('-', '_')}.py"
        return self.tests & {path, *(f"{top}{mirrored}" for top in MIRRORS)}

    def tests_for(self, path: str) -> set[str]:
        """Return the unit tests that are next to a changed file, which may have been deleted."""
        file = PurePosixPath(path)
        found = self.own_tests(path)
        if file.suffix == ".py":
            found = found.union(*map(self.own_tests, self.importers(path)))
        match file.parts:
            case ("plugins", "modules" | "action", _):
                found |= self.naming(f'"{file.stem}"') | self.naming(f"pgha.cluster.{file.stem}")
            case ("plugins", *_):
                found = found or self.below(str(file.parent))
            case ("roles", role, *_) if file.suffix != ".md":
                found |= self.below(f"roles/{role}") | self.naming(role, file.stem) & self.below("roles")
                found |= self.naming(file.name) if file.suffix != ".yml" else set()
                found |= self.naming("roles/*/templates") if file.suffix == ".j2" else set()
            case ("playbooks", *_):
                found |= self.below("playbooks")
            case ("tests", "lab", "roles", *_) if file.suffix != ".md":
                found |= self.below("lab/roles")
            case ("inventories" | "tests", name, *rest) if rest and file.suffix != ".py":
                # An inventory, a directory of fixtures, or a data file beside a test.
                found |= self.naming(name, rest[0]) if file.parts[0] == "tests" else self.naming("inventories", name)
            case ("Makefile",):
                found |= self.naming('"make"')
        return found


def unit_tests(changed: Sequence[str], sources: Sources) -> list[str]:
    """Return the test files. Those about the repository itself, and about its reference, run for any change."""
    tests = sources.below("meta") | sources.own_tests("tools/reference.py")
    return sorted(tests.union(*map(sources.tests_for, changed)))


def steps(changed: Sequence[str], root: Path) -> Iterator[Step]:
    """Yield the commands for these changes, the slowest first."""
    present = [path for path in changed if (root / path).is_file()]
    python = [path for path in changed if path.endswith(".py")]
    yaml = [path for path in present if path.endswith((".yml", ".yaml"))]
    yield Step("unit", ["pytest", "-q", "--numprocesses=2", "--dist=loadfile", *unit_tests(changed, Sources(root))])
    if ansible := [path for path in yaml if path.startswith(LINTED)]:
        yield Step("ansible-lint", ["ansible-lint", "--offline", "--profile", "production", "--strict", *ansible])
    if any(path.startswith(TYPED) for path in python):
        yield Step("types", ["make", "--silent", "--old-file=venv", "types"])
    if any(path.startswith("plugins/module_utils/") for path in python):
        yield Step("layers", ["env", "-C", "plugins", "lint-imports", "--no-cache", "--no-logo", "../pyproject.toml"])
    if any(path.startswith("changelogs/") for path in changed):
        yield Step("changelog", ["antsibull-changelog", "lint"])
    if yaml:
        yield Step("yamllint", ["yamllint", "--strict", *yaml])
    programs = [path for path in present if re.match(r"(\.ci|tools|roles/[^/]+/files)/", path)]
    scripts = [path for path in programs if SHELL.search((root / path).read_text("utf-8", errors="replace"))]
    # tools/prerequisites has told a user who cannot install it.
    if scripts and shutil.which("shellcheck"):
        yield Step("shellcheck", ["shellcheck", *scripts])
    if files := [path for path in python if path in present]:
        yield Step("ruff check", ["ruff", "check", "--force-exclude", *files])
        yield Step("ruff format", ["ruff", "format", "--check", "--force-exclude", *files])


def run(step: Step) -> bool:
    """Run a step and return whether it passed. Print its time, and its output if it failed."""
    began = time.monotonic()
    done = subprocess.run(
        step.argv,
        cwd=ROOT,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    passed = done.returncode == 0
    verdict = f"{step.name}: {'passed' if passed else 'FAILED'} in {time.monotonic() - began:.0f} s\n"
    print(verdict if passed else done.stdout + verdict, end="", flush=True)
    return passed


def run_all(planned: Iterable[Step]) -> int:
    """Run every step, two at a time, and return the exit status."""
    with ThreadPoolExecutor(2) as pool:
        return 0 if all(list(pool.map(run, planned))) else 1


def main(arguments: Sequence[str]) -> int:
    """Run a command line and return the exit status."""
    parser = argparse.ArgumentParser(prog="make quick", description="Lint, types and unit tests for what changed.")
    parser.add_argument("base", nargs="?", help="a commit; default: the uncommitted changes, or else the last commit")
    try:
        changed = changed_paths(parser.parse_args(arguments).base)
    except ValueError as error:
        print(f"Cannot list the changed files: {error}", file=sys.stderr)
        return 2
    if not changed:
        print("No file has changed.")
        return 0
    planned = list(steps(changed, ROOT))
    tests = sum(word.startswith(UNIT) for word in planned[0].argv)
    print(
        f"Changed files: {len(changed)}. Unit test files: {tests}. Steps: {', '.join(step.name for step in planned)}."
    )
    if settings := [path for path in changed if path in SETTINGS]:
        print(f"A change to {', '.join(settings)} can affect any check. Run `make check` too.")
    sys.stdout.flush()
    return run_all(planned)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
