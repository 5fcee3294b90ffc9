"""Conversion of uploaded Python files to an encoding that the sandbox can read.

The sandbox supports UTF-8 and a few Western encodings. Files in other encodings are converted to
UTF-8 with their line numbers preserved, so that every host runs the same text.
"""

from __future__ import annotations

import codecs
import re
import tokenize
from contextlib import suppress

from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.text_decoding import NotUnicode, decode_text

# Encodings that need no conversion, because the sandbox has their codecs.
_SANDBOX_ENCODINGS = frozenset({"utf-8", "utf-8-sig", "ascii", "iso8859-1", "iso8859-15", "cp1252"})
# All accepted encodings. Some of Python's other codecs take hours to decode a few megabytes.
_ACCEPTED_ENCODINGS = _SANDBOX_ENCODINGS | {
    *("gb2312", "gbk", "gb18030", "big5", "big5hkscs", "cp950", "euc_kr", "cp949", "johab"),
    *("shift_jis", "shift_jis_2004", "cp932", "euc_jp", "euc_jis_2004", "iso2022_jp"),
    *("koi8-r", "koi8-u", "koi8-t", "ptcp154", "kz1048"),
    *("mac-roman", "mac-cyrillic", "mac-greek", "mac-latin2", "mac-turkish", "mac-iceland"),
    *(f"iso8859-{part}" for part in range(2, 17)),
    *(f"cp{page}" for page in range(1250, 1259)),
    *(f"cp{page}" for page in (437, 720, 737, 775, 850, 852, 855, 857, 858, 874, 1125)),
    *(f"cp{page}" for page in (*range(860, 867), 869)),
}
_DECLARATION = re.compile(  # On line 1, or on line 2 if line 1 has no code.
    rb"(?:[ \t\f]*(?:#[^\r\n]*)?(?:\r\n|\r|\n))?[ \t\f]*#[^\r\n]*?coding[:=][ \t]*([-\w.]+)"
)
# Signatures of other formats that are often saved as `.py` by mistake, with advice for each.
_OTHER_FORMATS = {
    b"<!doctype html": "a web page. Download the file itself (on GitHub, use the Raw button)",
    b"<html": "a web page. Download the file itself (on GitHub, use the Raw button)",
    b"{\\rtf": "a rich text (RTF) document. Save it as plain text",
    b"%pdf-": "a PDF document. Copy the code into a plain text file",
    b'{"cells"': "a Jupyter notebook. Export it as a Python file",
}
_HEAD = 4000  # Bytes searched for the first two lines.


def normalise_source(name: str, data: bytes) -> bytes:
    """Convert a Python file to an encoding that the sandbox can read.

    Raises `ArchiveError`, naming the line where possible, if Python could not decode the file.
    """
    _check_kind(name, data)
    if 0 in data:  # Source code has null bytes only in UTF-16 and UTF-32.
        with suppress(NotUnicode):
            data = _as_utf8(decode_text(data))
        return _reject_null_bytes(name, data)
    encoding = _encoding_of(name, data)
    try:
        text = data.decode(encoding)
    except UnicodeDecodeError as error:
        raise ArchiveError(
            "source_encoding",
            f"{quote_name(name)}, line {_line(error.object, error.start)}, is not valid "
            f"{encoding.removesuffix('-sig').upper()}. Open the file in your editor and save it as "
            "UTF-8. If it has a coding comment at the top, change that to utf-8.",
        ) from error
    return data if encoding in _SANDBOX_ENCODINGS else _as_utf8(text)


def _check_kind(name: str, data: bytes) -> None:
    start = b"".join(data[:_HEAD].removeprefix(codecs.BOM_UTF8).split()[:2]).lower()
    for head, what in _OTHER_FORMATS.items():
        if start.startswith(head.replace(b" ", b"")):
            raise ArchiveError("source_kind", f"{quote_name(name)} is not Python code but {what}.")


def _encoding_of(name: str, data: bytes) -> str:
    """Return the encoding in which Python reads the file, or raise `ArchiveError`."""
    mark = codecs.BOM_UTF8 * data.startswith(codecs.BOM_UTF8)
    # Undecodable bytes are reported later, with their line.
    head = data[:_HEAD].decode("ascii", "ignore").encode()
    lines = iter((mark + head).splitlines(keepends=True))
    with suppress(SyntaxError, LookupError, ValueError):
        encoding = codecs.lookup(tokenize.detect_encoding(lines.__next__)[0]).name
        if encoding in _ACCEPTED_ENCODINGS:
            return encoding
    declared = found[1].decode() if (found := _DECLARATION.match(head)) else ""
    raise ArchiveError(
        "source_encoding",
        f"{quote_name(name)} declares the encoding {quote_name(declared)}, which is not supported "
        "or is not the file's own. Save the file as UTF-8, and change the coding comment at the "
        "top to utf-8.",
    )


def _as_utf8(text: str) -> bytes:
    """Encode source text as UTF-8, and update its coding declaration if it has one."""
    data = text.removeprefix("\ufeff").encode("utf-8", "replace")
    found = _DECLARATION.match(data[:_HEAD])
    return data[: found.start(1)] + b"utf-8" + data[found.end(1) :] if found else data


def _reject_null_bytes(name: str, data: bytes) -> bytes:
    if 0 not in data:
        return data
    raise ArchiveError(
        "source_encoding",
        f"{quote_name(name)}, line {_line(data, data.index(0))}, contains null bytes, which Python "
        "code cannot contain. Open the file in your editor and save it as UTF-8.",
    )


def _line(data: bytes, offset: int) -> int:
    ends = [data.count(end, 0, offset) for end in (b"\n", b"\r", b"\r\n")]
    return ends[0] + ends[1] - ends[2] + 1
