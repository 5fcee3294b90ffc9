"""Decoding of a download's names and receipts, with a record of those that need an encoding."""

from __future__ import annotations

from collections.abc import Iterable

from pacman_engine.teams.upload.name_decoding import NameDecoder
from pacman_engine.text_decoding import NotUnicode, decode_text


class DownloadDecoder(NameDecoder):
    """The decoder of one folder or archive.

    It collects what it cannot decode instead of failing, so that the user chooses one encoding with
    the whole download in view.
    """

    def __init__(self, encoding: str = "") -> None:
        super().__init__(encoding)
        self.needed_names: dict[bytes, None] = {}
        self.needed_texts: dict[bytes, None] = {}

    @property
    def needs_encoding(self) -> bool:
        return bool(self.needed_names or self.needed_texts)

    def require(self, name: str) -> None:
        """Record that a file's or folder's name matters, so that a placeholder is not enough."""
        if name in self.undecoded:
            self.needed_names[self.undecoded[name]] = None

    def text(self, data: bytes) -> str:
        """Return a file's text, or "" if the user must first choose its encoding."""
        try:
            return decode_text(data, self.encoding)
        except NotUnicode:
            self.needed_texts[data] = None
            return ""


def check_decoded(decoders: Iterable[DownloadDecoder]) -> None:
    """Raise NotUnicode if a name or text that matters could not be decoded."""
    names, texts = list[bytes](), list[bytes]()
    for decoder in decoders:
        names += decoder.needed_names
        texts += decoder.needed_texts
    if names or texts:
        raise NotUnicode(b"\n".join([*names, *texts]), is_file_names=bool(names))
