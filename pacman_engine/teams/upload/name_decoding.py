"""Decoding of the file names in an archive or folder, which may not be Unicode."""

from __future__ import annotations

import re
import struct
import zlib
from collections.abc import Iterable
from zipfile import ZipInfo

from pacman_engine.teams.upload.errors import quote_names
from pacman_engine.text_decoding import NotUnicode, decode_text

_MAX_EXAMPLES = 3
_UTF8_FLAG = 0x800
_ZIP_DEFAULT = "cp437"
"""The encoding that the zip format defines for names without the UTF-8 flag."""
# Bytes of a double-byte character can look like a separator or a character that is not allowed.
_UNSAFE = re.compile(rb"[\x80-\xff][\\|]|\xff")


def zip_name(info: ZipInfo) -> bytes:
    """Return a zip entry's name in UTF-8 if the zip declares it, and otherwise as it is stored."""
    if info.flag_bits & _UTF8_FLAG:
        return info.orig_filename.encode()
    stored = info.orig_filename.encode(_ZIP_DEFAULT)
    # `zipfile` takes `filename` from a Unicode Path field that has the stored name's checksum.
    has_unicode_path = struct.pack("<BL", 1, zlib.crc32(stored)) in info.extra
    return info.filename.encode() if has_unicode_path else stored


class NameDecoder:
    """A decoder of paths that never fails, because most names do not matter.

    A name that is neither Unicode nor in the chosen `encoding` gets a placeholder, which is how the
    zip format reads it. `undecoded` maps each placeholder to the name's bytes.
    """

    def __init__(self, encoding: str = "") -> None:
        self.encoding = encoding
        self.undecoded: dict[str, bytes] = {}
        self._by_lower_case: dict[str, bytes] = {}

    def path(self, data: bytes) -> str:
        return "/".join(map(self._name, data.split(b"/")))

    def zip_paths(self, infos: Iterable[ZipInfo]) -> list[str]:
        return [self.path(zip_name(info)) for info in infos]

    def notes(self, paths: Iterable[str]) -> list[str]:
        """Return a note for the student if any of the paths contains a placeholder."""
        affected = sorted(one for one in paths if self.undecoded.keys() & one.split("/"))
        if not affected:
            return []
        examples = ", ".join(quote_names(affected[:_MAX_EXAMPLES]))
        return [
            f"The zip file does not store its names as UTF-8, so some may be garbled: {examples}. "
            "If your code opens or imports such a file, give it a name in plain ASCII, or upload "
            "the folder instead of a zip file."
        ]

    def _name(self, data: bytes) -> str:
        try:
            return decode_text(data, self.encoding)
        except NotUnicode:
            placeholder = self._placeholder(data)
        if "\\" in placeholder:  # Some zip programs separate folders with backslashes.
            return "\\".join(map(self._name, data.split(b"\\")))
        self.undecoded[placeholder] = data
        return placeholder

    def _placeholder(self, data: bytes) -> str:
        """Return a valid file name that differs from the other placeholders in more than case."""
        name = data.decode(_ZIP_DEFAULT)
        if _UNSAFE.search(data) or self._by_lower_case.setdefault(name.lower(), data) != data:
            return re.sub(rb"[\\|\x80-\xff]", lambda found: b"%%%02X" % found[0][0], data).decode()
        return name
