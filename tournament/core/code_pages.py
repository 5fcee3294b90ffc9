"""The encodings to choose from for a file that is not Unicode, and how each one reads the file."""

from __future__ import annotations

import codecs
import re
import unicodedata
from contextlib import suppress
from typing import NamedTuple

from pacman_engine.text_decoding import NotUnicode, decode_text

_FOR_TEXT = {
    "cp1252": "Western European",
    "cp1250": "Central European",
    "cp1257": "Baltic",
    "cp1254": "Turkish",
    "cp1251": "Cyrillic",
    "cp1253": "Greek",
    "cp1255": "Hebrew",
    "cp1256": "Arabic, Persian",
    "mac_roman": "Western European (Mac)",
}
# Windows writes the names in a zip file in these code pages.
_FOR_FILE_NAMES = {
    "cp850": "Western European (DOS)",
    "cp437": "United States (DOS)",
    "cp852": "Central European (DOS)",
    "cp775": "Baltic (DOS)",
    "cp857": "Turkish (DOS)",
    "cp866": "Cyrillic (DOS)",
    "cp737": "Greek (DOS)",
    "cp862": "Hebrew (DOS)",
    "cp720": "Arabic (DOS)",
}
_FOR_BOTH = {
    "cp936": "Simplified Chinese",
    "cp950": "Traditional Chinese",
    "cp932": "Japanese",
    "cp949": "Korean",
    "cp874": "Thai",
    "cp1258": "Vietnamese",
}
CODE_PAGES = {
    **_FOR_TEXT,
    **_FOR_BOTH,
    **_FOR_FILE_NAMES,
    "gb18030": "Chinese (GB 18030)",
}
"""The label of each encoding, by its name."""

_OTHER_NAMES = {"iso8859-1": "cp1252", "utf-8": "", "utf-8-sig": "", "utf-16": "", "utf-32": ""}
"""As in browsers, Latin-1 means its Windows superset. Unicode needs no code page."""
_SEPARATORS = re.compile(rb'[\0-\x1f",;:]+')  # None of these is part of a double-byte character.
_SAMPLE_LENGTH = 40
_MIN_SAMPLES = 2
_MAX_CANDIDATES = 20_000


class Reading(NamedTuple):
    """Names from a file in one encoding, and whether Windows uses it for such files."""

    encoding: str
    label: str
    samples: list[str]
    is_usual: bool


def code_page(name: str) -> str:
    """Return the key in `CODE_PAGES` for any name of it, or "" for Unicode. Raises ValueError."""
    with suppress(LookupError, ValueError):
        # `lookup` would drop characters that are not ASCII, with a deprecation warning.
        codec = codecs.lookup(name).name if name.isascii() else None
        if codec in _OTHER_NAMES:
            return _OTHER_NAMES[codec]
        for key in CODE_PAGES:
            if codecs.lookup(key).name == codec:
                return key
    raise ValueError(f"Choose one of {', '.join(CODE_PAGES)}. Unicode files need no encoding.")


def readings_of(error: NotUnicode) -> list[Reading]:
    """Return a reading for each encoding that can decode the text, with Western European first.

    If two encodings read a name differently, their samples differ too. Of those that read the whole
    text alike, only the first is listed.
    """
    usual = (_FOR_FILE_NAMES if error.is_file_names else _FOR_TEXT) | _FOR_BOTH
    candidates = b"\n".join(_candidates(error))
    texts, seen = {}, set()
    for encoding in usual | CODE_PAGES:
        with suppress(UnicodeDecodeError):
            if (whole := hash(error.data.decode(encoding))) in seen:
                continue
            seen.add(whole)
            text = unicodedata.normalize("NFC", candidates.decode(encoding))
            texts[encoding] = [line[:_SAMPLE_LENGTH] for line in text.split("\n")]
    shown = _distinguishing(list(texts.values()))
    return [
        Reading(encoding, CODE_PAGES[encoding], [names[at] for at in shown], encoding in usual)
        for encoding, names in texts.items()
    ]


def advice_for(error: NotUnicode) -> str:
    """Return the way to make a file that needs no choice of encoding."""
    if error.is_file_names:
        return "create the zip file with a program that stores names in UTF-8"
    return "save the file as UTF-8, which Excel calls “CSV UTF-8”"


def cause_of(error: NotUnicode) -> str:
    subject = "Some file or folder names are" if error.is_file_names else "The file is"
    failure = f" It cannot be read as {error.chosen}." if error.chosen else ""
    return f"{subject} not Unicode, so the encoding is ambiguous.{failure}"


def damage_of(error: NotUnicode) -> str:
    """Return the message for a file that `is_damaged`."""
    intact, _, _ = decode_text(error.data, errors="replace").partition("\N{REPLACEMENT CHARACTER}")
    line = intact.count("\n") + 1
    return (
        f"The file is Unicode, but line {line} is damaged or in another encoding. "
        "Correct that line, and save the file again."
    )


def request_for_encoding(error: NotUnicode, parameter: str) -> str:
    """Return the error message of a command or endpoint whose `parameter` takes the encoding."""
    if error.is_damaged:
        return damage_of(error)
    readings = (one for one in readings_of(error) if one.is_usual)
    choices = "; ".join(
        f"{one.encoding} ({one.label}) “{', '.join(one.samples)}”" for one in readings
    )
    return (
        f"{cause_of(error)} Either {advice_for(error)}, or set {parameter} to the first encoding "
        f"that reads correctly: {choices}."
    )


def _candidates(error: NotUnicode) -> list[bytes]:
    """Return the distinct cells that are not ASCII, or their words if the cells are long."""
    header, _, body = error.data.partition(b"\n")
    data = error.data if error.is_file_names else body + b"\n" + header
    cells = (cell.strip() for cell in _SEPARATORS.split(data) if not cell.isascii())
    pieces = (
        piece
        for cell in cells
        for piece in (cell.split() if len(cell) > _SAMPLE_LENGTH else [cell])
        if not piece.isascii()
    )
    return list(dict.fromkeys(pieces))[:_MAX_CANDIDATES]


def _distinguishing(readings: list[list[str]]) -> list[int]:
    """Return the indexes of the first names, and of those that tell further readings apart."""
    shown: list[int] = []
    groups = [0] * len(readings)  # Readings that look alike so far have the same number.
    for at, names in enumerate(zip(*readings, strict=True)):
        keys = list(zip(groups, names, strict=True))
        if at < _MIN_SAMPLES or len(set(keys)) > len(set(groups)):
            shown.append(at)
            groups = [keys.index(key) for key in keys]
    return shown
