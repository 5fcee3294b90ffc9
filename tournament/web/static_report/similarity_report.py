"""The code similarity pages as files, for the `run` command."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from tournament.web.similarity.presenters import Findings
from tournament.web.static_report.folder import PRIVATE, Files, OutputFile, update_folder
from tournament.web.static_report.rendering import font_files, render_page, style_sheet

MAX_ROWS = 300
"""The most similar pairs of teams that get a row and a page."""
_STYLE_SHEET = "assets/style.css"


def write_similarity_report(name: str, findings: Findings, folder: Path) -> None:
    """Replace the pages in `folder` with the similarity pages of the tournament called `name`."""

    def page(body: str, context: dict[str, Any]) -> OutputFile:
        shared = {"tournament": {"name": name}, "assets": {"style": _STYLE_SHEET}}
        return render_page(
            "similarity.html", shared | context | {"body": f"similarity/_{body}.html"}
        )

    files: Files = {f"assets/{path}": file for path, file in font_files().items()}
    files[_STYLE_SHEET] = style_sheet()
    pairs = findings.pairs
    for pair, *_ in pairs[:MAX_ROWS]:
        context = findings.pair(pair.first, pair.second)
        files[f"pair-{pair.first}-{pair.second}.html"] = page("pair_passages", context)
    for match in findings.result.matches:
        context = findings.pair(match.team, match.reference)
        files[f"match-{match.team}-{match.reference}.html"] = page("pair_passages", context)
    for row in (*findings.groups, *findings.samples):
        files[f"group-{row.group.key}.html"] = page("group_passages", findings.group(row))
    rows = {"title": "Code similarity", "page": pairs[:MAX_ROWS], "unlisted": len(pairs[MAX_ROWS:])}
    left_out = findings.references.left_out()
    omissions = {"left_out": left_out, "max_rows": len(left_out)}
    files["index.html"] = page("findings", findings.overview() | rows | omissions)
    update_folder(folder, PRIVATE, files)
