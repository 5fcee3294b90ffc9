"""Rendering of the site's templates, style sheets and scripts for use without the site.

Browsers load neither JavaScript modules nor external SVG symbols from disk. Scripts are therefore
bundled, and each page contains the icons.
"""

from __future__ import annotations

from functools import cache
from typing import Any

from django.template.loader import render_to_string
from django.utils.safestring import SafeString, mark_safe

from pacman_engine.match.playback.html_export import STATIC, bundle_modules
from tournament import __version__
from tournament.web.static_report.folder import Files, OutputFile

_SHEETS = (
    "tokens",
    "base",
    "frame",
    "components",
    "tables",
    "reports",
    "tournaments",
    "ratings",
    "podium",
    "team",
    "bracket",
    "layouts",
    "statistics",
)
_FONT_SHEET = STATIC / "fonts/inter.css"


def render_page(template: str, context: dict[str, Any]) -> OutputFile:
    """Render a template, whose path is relative to `templates/static_report/` if it has no folder.

    The variable `offline` tells shared components not to refer to the site.
    """
    shared = {"offline": True, "symbols": _symbols(), "version": __version__}
    path = template if "/" in template else f"static_report/{template}"
    return OutputFile.of(render_to_string(path, shared | context).encode())


@cache
def style_sheet() -> OutputFile:
    rules = _joined_sheets(*_SHEETS, "static-report").build()
    return OutputFile.of(_FONT_SHEET.read_bytes() + rules)


@cache
def font_files() -> Files:
    """Return the typeface and its licence, which must be in the same folder as the style sheet."""
    paths = sorted(set(_FONT_SHEET.parent.glob("inter*")) - {_FONT_SHEET})
    return {path.name: OutputFile.of(path.read_bytes()) for path in paths}


@cache
def assets() -> dict[str, tuple[str, OutputFile]]:
    """Return the path and content of each asset of the public report, keyed by its role.

    Each path contains the content's digest, so that browsers never use an outdated copy.
    """
    files = {
        "style": ("css", style_sheet()),
        "script": ("js", _bundle("sort.js", "gif-toggle.js", "crosstab.js", "tabs.js")),
        "viewer_style": ("css", _joined_sheets("forms", "viewer")),
        "viewer_script": ("js", _bundle("viewer/static-report.js")),
        "projector_style": ("css", _joined_sheets("forms", "projector")),
        "projector_script": ("js", _bundle("projector/main.js")),
        "icon": ("svg", OutputFile.of((STATIC / "img/mark.svg").read_bytes())),
    }
    return {
        role: (f"assets/{role.replace('_', '-')}-{file.key[:8]}.{suffix}", file)
        for role, (suffix, file) in files.items()
    }


def _joined_sheets(*names: str) -> OutputFile:
    return OutputFile.of(b"\n".join((STATIC / f"css/{name}.css").read_bytes() for name in names))


def _bundle(*entries: str) -> OutputFile:
    blocks = (f"{{\n{bundle_modules(STATIC / 'js' / entry)}\n}}\n" for entry in entries)
    return OutputFile.of(f'"use strict";\n{"".join(blocks)}'.encode())


@cache
def _symbols() -> SafeString:
    images = ((STATIC / f"img/{name}.svg").read_text("utf-8") for name in ("icons", "mark"))
    return mark_safe("".join(images))  # noqa: S308 - the site's own files
