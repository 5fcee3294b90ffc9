"""Decoding of users' files. Unicode is read as it is, and no other encoding is ever guessed."""

from __future__ import annotations

import json


class NotUnicode(Exception):
    """Raised for text that is not Unicode, and that no chosen encoding can decode.

    `data` is the text. With `is_file_names`, it lists the names of files and folders, one per line.
    `chosen` is the encoding that failed, if there was one.
    """

    def __init__(self, data: bytes, *, is_file_names: bool = False, chosen: str = "") -> None:
        super().__init__("The text is not Unicode, so its encoding is ambiguous.")
        self.data, self.is_file_names, self.chosen = data, is_file_names, chosen

    @property
    def is_damaged(self) -> bool:
        """True if the text starts as Unicode, so that no choice of encoding can be right."""
        return _starts_as_unicode(self.data)


def decode_text(data: bytes, encoding: str = "", *, errors: str = "strict") -> str:
    """Decode UTF-8, UTF-16 or UTF-32, with or without a byte order mark. Raises NotUnicode.

    `encoding` is the user's choice for text that is not Unicode. It may have been chosen for
    another file, so it does not apply to Unicode text. `errors` is as in `bytes.decode`.
    """
    encoding = "" if _starts_as_unicode(data) else encoding
    for codec in filter(None, (json.detect_encoding(data), encoding)):
        try:
            return data.decode(codec, errors)
        except UnicodeDecodeError:
            continue
    raise NotUnicode(data, chosen=encoding)


def _starts_as_unicode(data: bytes) -> bool:
    return json.detect_encoding(data) != "utf-8"  # It returns "utf-8" if there is no sign.
