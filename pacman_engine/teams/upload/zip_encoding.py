"""How the names in a zip are spelled; few programs say it, and each has its own way."""

from __future__ import annotations

import codecs
import re
import struct
import unicodedata
import zlib
from collections.abc import Sequence
from itertools import pairwise
from zipfile import ZipInfo

_UTF8 = 0x800
_UNICODE_PATH = 0x7075
# What Windows writes where its names are not Unicode, and what the letters of most words are there:
# those of one script, or the common ones of East Asia.
_CODE_PAGES: dict[str, re.Pattern[bytes] | None] = {
    "cp437": None,
    "cp850": None,
    "gbk": re.compile(rb"(?:[\0-\x7f]|[\xa1\xa3\xb0-\xd7][\xa1-\xfe])*"),
    "cp932": re.compile(rb"(?:[\0-\x7f]|[\x81-\x83\x88-\x97][\x40-\xfc])*"),
    "cp949": re.compile(rb"(?:[\0-\x7f]|[\xb0-\xc8][\xa1-\xfe])*"),
    "cp950": re.compile(rb"(?:[\0-\x7f]|[\xa1\xa4-\xc6][\x40-\xfe])*"),
    "cp866": None,
    "cp852": None,
    "cp1252": None,
}
_MIXED = re.compile(r"[A-Za-z][^\0-\x7f]|[^\0-\x7f][A-Za-z]")
_ENOUGH = 100  # names, and letters of each, that are looked at


def spelled(infos: Sequence[ZipInfo]) -> list[str]:
    """The names as whoever packed the zip saw them, as far as can be known.

    Where nothing tells the encoding, it is the one in which all names look like words.
    """
    known = [_told(info) for info in infos]
    raw = [_bytes(info) for info, name in zip(infos, known, strict=True) if name is None]
    page = max(
        filter(_is_known, _CODE_PAGES),
        key=lambda page: sum(_looks_right(name[:_ENOUGH], page) for name in raw[:_ENOUGH]),
    )
    return [
        _bytes(info).decode(page, "replace") if name is None else name
        for info, name in zip(infos, known, strict=True)
    ]


def _is_known(page: str) -> bool:
    """In a browser this runs inside an image, which has only the Western ones."""
    try:
        codecs.lookup(page)
    except LookupError:
        return False
    return True


def _told(info: ZipInfo) -> str | None:
    """The name, if the zip tells it: flagged, in Info-ZIP's extra field, or plainly UTF-8."""
    if info.flag_bits & _UTF8 or info.orig_filename.isascii():
        return info.orig_filename
    raw = _bytes(info)
    for name in (_beside(info.extra, raw), raw):
        try:
            return name.decode("utf-8")
        except UnicodeDecodeError:
            continue
    return None


def _bytes(info: ZipInfo) -> bytes:
    return info.orig_filename.encode("cp437")


def _beside(extra: bytes, raw: bytes) -> bytes:
    """The name in the Unicode Path Extra Field, if that is about this name."""
    while len(extra) >= 4:
        kind, size = struct.unpack_from("<HH", extra)
        field, extra = extra[4 : 4 + size], extra[4 + size :]
        about = struct.pack("<BL", 1, zlib.crc32(raw))
        if kind == _UNICODE_PATH and field.startswith(about):
            return field[len(about) :]
    return raw


def _looks_right(raw: bytes, page: str) -> bool:
    common = _CODE_PAGES[page]
    if common is not None:
        return common.fullmatch(raw) is not None
    text = raw.decode(page, "replace")
    strange = [letter for letter in text if not letter.isascii()]
    scripts = {unicodedata.name(letter, "").partition(" ")[0] for letter in strange}
    if "|" in text or len(scripts) > 1 or not all(map(str.isalpha, strange)):
        return False
    capital_inside = any(a.islower() and b.isupper() for a, b in pairwise(text) if not b.isascii())
    return not capital_inside and (scripts == {"LATIN"} or not _MIXED.search(text))
