# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a command's verbs, options and choices from its help.

The probes import this by its bare name, because for them ``pgha.cluster`` is the tree under test.
"""

from __future__ import annotations

import re
from collections.abc import Callable


def command_line(output_of: Callable[..., str]) -> dict[str, list[str]]:
    """Return each verb with its choices, and each option as a ``flag`` or one that takes a ``value``.

    :param output_of: runs the command with these words.
    """
    top = output_of("--help")
    names = _options("", top)
    for verb in re.findall(r"^    ([a-z-]+)\b", top, re.MULTILINE):
        text = output_of(verb, "--help")
        names[verb] = sorted({one for found in re.findall(r"\{([\w,-]+)\}", text) for one in found.split(",")})
        names |= _options(f"{verb} ", text)
    return names


def _options(prefix: str, text: str) -> dict[str, list[str]]:
    return {
        prefix + option: ["value" if re.search(r" [A-Z{]", line) else "flag"]
        for line in re.findall(r"^  (-\S.*?)(?:  |$)", text, re.MULTILINE)
        for option in re.findall(r"--?\w[\w-]*", line)
    }
