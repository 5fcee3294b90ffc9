"""Presenters for the folders and files of a library."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.template.defaultfilters import filesizeformat
from django.urls import reverse

from pacman_engine.match.text import format_count
from pacman_engine.teams.library import Library
from pacman_engine.text_decoding import NotUnicode, decode_text
from tournament.core.sanitize import plain_text

MAX_SHOWN_BYTES = 300_000
MAX_SHOWN_LINES = 10_000


class Link(NamedTuple):
    name: str
    url: str
    detail: str = ""


def _url(path: str) -> str:
    return reverse("library:browse", args=[path])


def folder_entries(library: Library, folder: str = "") -> list[Link]:
    """Return a folder's subfolders and then its files, or [] if there is no such folder."""
    prefix = f"{folder}/" if folder else ""
    inside = sorted(path.removeprefix(prefix) for path in library.files if path.startswith(prefix))
    counts = Counter(path.partition("/")[0] for path in inside if "/" in path)
    folders = [
        Link(f"{name}/", _url(prefix + name), format_count(count, "file"))
        for name, count in counts.items()
    ]
    files = [
        Link(name, _url(prefix + name), filesizeformat(len(library.files[prefix + name])))
        for name in inside
        if "/" not in name
    ]
    return folders + files


def parent_links(path: str) -> list[Link]:
    parts = path.split("/")[:-1]
    return [Link(name, _url("/".join(parts[: end + 1]))) for end, name in enumerate(parts)]


@dataclass(frozen=True)
class FileText:
    data: bytes

    @cached_property
    def _text(self) -> str | None:
        try:
            return None if b"\0" in self.data else decode_text(self.data)
        except NotUnicode:
            return None

    @property
    def note(self) -> str:
        """The reason why the file is not shown, or ""."""
        if self._text is None:
            return "This file is not text. Download the library to use it."
        if len(self.data) > MAX_SHOWN_BYTES or self._text.count("\n") > MAX_SHOWN_LINES:
            return "This file is too long to show. Download the library to read it."
        return "" if self._text else "This file is empty."

    @property
    def lines(self) -> list[str]:
        return plain_text(self._text or "").removesuffix("\n").split("\n")
