# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which encodings and locales go together, and generates a locale that a node lacks."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path

from ...common.files import write_atomically
from ...common.runner import Completed, Runner, as_postgres, output_of

DEFAULT = "C.UTF-8"
SUPPORTED, WANTED = Path("/usr/share/i18n/SUPPORTED"), Path("/etc/locale.gen")
COMPILED = Path("/usr/lib/locale")
_ENCODINGS = re.compile(
    r"utf8|sqlascii|muleinternal|euc(jp|cn|kr|tw|jis2004)|iso8859([1-9]|1[03-6])|koi8[ru]?|(win|cp)(866|874|125[0-8])?"
)
_LATIN = dict(zip(range(1, 11), (1, 2, 3, 4, 9, 10, 13, 14, 15, 16), strict=True))
_ALIASES = {
    "unicode": "utf8",
    "gb2312": "euccn",
    "koi8": "koi8r",
    **{f"latin{n}": f"iso8859{m}" for n, m in _LATIN.items()},
}


def _charset(name: str) -> str:
    bare = re.sub("^(windows|cp)", "win", re.sub("[^a-z0-9]", "", name.lower()))
    return _ALIASES.get(bare, bare)


def mismatch(encoding: str, locale: str, charset: str = "") -> str:
    """Return why PostgreSQL would not create such a database; empty if it would, or the name does not tell.

    :param charset: that of the locale, if its name has none.
    """
    if not _ENCODINGS.fullmatch(_charset(encoding)):
        return f"{encoding} is not an encoding that PostgreSQL can store, such as UTF8 or LATIN1"
    charset = locale.partition(".")[2].partition("@")[0] or charset
    if not charset or _charset(encoding) in (_charset(charset), "sqlascii"):
        return ""
    return f"the encoding {encoding} does not match the locale {locale}; set both, or add locale: C"


def _key(locale: str) -> str:
    """The C library spells UTF-8 as utf8."""
    return re.sub(r"\.[^@]+", lambda found: "." + re.sub("[^a-z0-9]", "", found[0].lower()), locale)


def _charmap(runner: Runner, locale: str) -> Completed:
    return runner(["env", f"LC_ALL={locale}", "locale", "charmap"], timeout=60)


def missing(runner: Runner, wanted: Iterable[str]) -> list[str]:
    """Return the locales that PostgreSQL's user cannot load on this host."""
    return [locale for locale in dict.fromkeys(wanted) if _charmap(as_postgres(runner), locale).stderr]


def unknown(wanted: Iterable[str]) -> list[str]:
    """Return the locales that cannot be generated. That is known only once the package locales is installed."""
    sources = SUPPORTED.with_name("locales")
    return [name for name in wanted if sources.is_dir() and not (sources / re.sub(r"[.][^@]+", "", name)).is_file()]


def charset_of(runner: Runner, locale: str) -> str:
    """Return the character set of a locale that exists; empty for C, which goes with any encoding."""
    found = _charmap(runner, locale).stdout.strip()
    return "" if found.startswith("ANSI_") else found


def generate(runner: Runner, locale: str, wanted: Path = WANTED) -> None:
    """Generate it outside the locale archive, which a running PostgreSQL does not read again.

    It is also listed for ``locale-gen``, which runs after each update of the C library.
    """
    known = {_key(line.split()[0]): line.split()[1] for line in SUPPORTED.read_text(encoding="utf-8").splitlines()}
    charset = known.get(_key(locale)) or locale.partition(".")[2].partition("@")[0].upper()
    argv = [
        "localedef",
        "--no-archive",
        f"--inputfile={re.sub(r'[.][^@]+', '', locale)}",
        f"--charmap={charset}",
        locale,
    ]
    advice = f"choose one from {SUPPORTED}"
    output_of(argv, f"The locale {locale} cannot be generated.", timeout=300, runner=runner, next_step=advice)
    # localedef keeps the modes of what release 0.4.0 has generated under the host's umask.
    output_of(["chmod", "-R", "a+rX", str(COMPILED)], f"Cannot make {COMPILED} readable.", timeout=60, runner=runner)
    listed = wanted.read_text(encoding="utf-8") if wanted.exists() else ""
    if (line := f"{locale} {charset}") not in listed.splitlines():
        write_atomically(wanted, f"{listed.rstrip()}\n{line}\n".lstrip(), 0o644)
