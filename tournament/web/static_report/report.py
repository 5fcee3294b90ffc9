"""The public report of a tournament, as a folder or as a zip file."""

from __future__ import annotations

import io
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any, BinaryIO
from zipfile import ZIP_DEFLATED, ZIP_STORED, ZipFile, ZipInfo

from django.utils import timezone

from tournament.core.database.transactions import snapshot
from tournament.domain.tournaments.models import Tournament
from tournament.results.exports import tables
from tournament.results.exports.rows import Rows
from tournament.web.static_report.contents import load_contents
from tournament.web.static_report.folder import (
    REPORT,
    Files,
    OutputFile,
    check_folder,
    key_of,
    manifest_bytes,
    update_folder,
)
from tournament.web.static_report.match_files import match_files
from tournament.web.static_report.pages import Pages, exported_tables
from tournament.web.static_report.rendering import assets, font_files


def write_report(
    tournament: Tournament, folder: Path, *, previous_ranks: Mapping[int, int] | None = None
) -> None:
    """Write the tournament's report to `folder`, or update the report that is already there.

    `previous_ranks` maps team IDs to their ranks in the previous tournament. Only GIFs that have
    already been rendered are included. Raises `FolderError` if the folder contains something else.
    """
    check_folder(folder)
    with snapshot():
        files = _report_files(tournament, previous_ranks)
    update_folder(folder, REPORT, files)


def write_report_zip(file: BinaryIO, tournament: Tournament) -> None:
    """Write the report as a zip file that contains one folder."""
    files = _report_files(tournament, None)
    keys = {path: one.key for path, one in files.items()}
    files[REPORT.manifest] = OutputFile.of(manifest_bytes(REPORT, keys))
    now = timezone.localtime().timetuple()[:6]
    with ZipFile(file, "w") as archive:
        for path, one in files.items():
            member = ZipInfo(f"{tournament.slug}-report/{path}", now)
            member.external_attr = 0o100644 << 16  # a regular file that a web server can read
            method = ZIP_STORED if path.startswith("gifs/") else ZIP_DEFLATED
            archive.writestr(member, one.build(), method)


def _report_files(tournament: Tournament, previous_ranks: Mapping[int, int] | None) -> Files:
    """Return the report's files, each after those it links to. Rendering them needs no queries."""
    current = Tournament.objects.get(pk=tournament.pk)
    current = current.in_full() if tournament.shows_all else current
    contents = load_contents(current)
    matches = match_files(contents)
    pages = Pages(contents, matches, previous_ranks)  # It adds the highlights' GIFs to `matches`.
    return {
        **{f"assets/{name}": file for name, file in font_files().items()},
        **dict(assets().values()),
        **matches.files,
        **_exports(current),
        **pages.files(),
    }


def _exports(tournament: Tournament) -> Files:
    files = {}
    for table in exported_tables(tournament):
        whole = tables.TABLES[table](tournament)
        columns = dict(whole.columns)
        if "reason" in columns:  # Free text may name people or quote an error.
            columns["reason"] = lambda _: ""
        rows = Rows(columns, list(whole.items))
        as_json = "".join(tables.as_json(tournament, table, rows))
        files[f"{table}.json"] = document = OutputFile.of(as_json.encode())
        for form in ("csv", "xlsx"):
            build = partial(_spreadsheet, table, rows, form)
            files[f"{table}.{form}"] = OutputFile(key_of(document.key, rows.header, form), build)
    return files


def _spreadsheet(table: str, rows: Rows[Any], form: str) -> bytes:
    file = io.BytesIO()
    tables.write_spreadsheet(file, table, rows, form)
    return file.getvalue()
