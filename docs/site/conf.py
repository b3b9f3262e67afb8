# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sphinx configuration for tools/manual.py."""

from __future__ import annotations

from docutils import nodes
from sphinx.addnodes import pending_xref
from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment

project = "pgha.cluster"
copyright = "pgha.cluster contributors"
extensions = ["myst_parser", "sphinx_antsibull_ext"]

# The same anchors as on a git forge.
myst_heading_anchors = 4
highlight_language = "none"
pygments_style = "ansible"
# It would turn the two hyphens of an option into a dash.
smartquotes = False

html_theme = "sphinx_ansible_theme"
html_title = html_short_title = project
html_theme_options = {"documentation_home_url": "", "topbar_links": {}, "titles_only": True, "vcs_pageview_mode": ""}
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_copy_source = False
html_show_sphinx = False
html_use_index = False


def _external_as_text(
    _app: Sphinx, _environment: BuildEnvironment, node: pending_xref, content: nodes.Element
) -> nodes.Element | None:
    """Render the plugin pages' links into Ansible's own manual as text, because the build is offline."""
    generated = node.get("refdoc", "").startswith("collection/")
    return content if generated and not node["reftarget"].startswith("ansible_collections.pgha.cluster") else None


def setup(app: Sphinx) -> None:
    """Register the handler for references that Sphinx cannot resolve."""
    app.connect("missing-reference", _external_as_text)
