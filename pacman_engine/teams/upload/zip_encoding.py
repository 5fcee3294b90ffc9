"""Detection of the encoding of file names in a zip, which few zip programs declare."""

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
# Legacy Windows code pages. East Asian pages have a pattern that matches their common characters.
# For the others (None), a name is plausible if its letters all belong to one script.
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
_SAMPLE_SIZE = 100  # Maximum names, and bytes per name, sampled to guess the encoding.


def decode_names(infos: Sequence[ZipInfo]) -> list[str]:
    """Return the entries' file names, decoded as the zip's creator most likely saw them.

    If the encoding is not declared, use the code page in which the most names look like real words.
    """
    known = [_declared_name(info) for info in infos]
    raw = [_bytes(info) for info, name in zip(infos, known, strict=True) if name is None]
    page = max(
        filter(_has_codec, _CODE_PAGES),
        key=lambda page: sum(
            _looks_right(name[:_SAMPLE_SIZE], page) for name in raw[:_SAMPLE_SIZE]
        ),
    )
    return [
        _bytes(info).decode(page, "replace") if name is None else name
        for info, name in zip(infos, known, strict=True)
    ]


def _has_codec(page: str) -> bool:
    """Return True if Python has this codec. The browser's build has only Western ones."""
    try:
        codecs.lookup(page)
    except LookupError:
        return False
    return True


def _declared_name(info: ZipInfo) -> str | None:
    """Return the entry's name if its encoding is declared or it is valid UTF-8, otherwise None."""
    if info.flag_bits & _UTF8 or info.orig_filename.isascii():
        return info.orig_filename
    raw = _bytes(info)
    for name in (_unicode_path(info.extra, raw), raw):
        try:
            return name.decode("utf-8")
        except UnicodeDecodeError:
            continue
    return None


def _bytes(info: ZipInfo) -> bytes:
    return info.orig_filename.encode("cp437")


def _unicode_path(extra: bytes, raw: bytes) -> bytes:
    """Return the UTF-8 file name from a zip entry's Unicode Path Extra Field.

    `extra` contains the entry's extra fields, and `raw` is the undecoded name from its header.
    Return `raw` if the field is missing or its checksum does not match `raw`.
    """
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
