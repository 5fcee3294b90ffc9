"""Conversion of uploaded Python files to an encoding that the sandbox can read.

The sandbox supports UTF-8 and a few Western encodings. Files in other encodings are converted to
UTF-8 with their line numbers preserved, so that every host runs the same text.
"""

from __future__ import annotations

import codecs
import json
import re
import tokenize
from contextlib import suppress

from pacman_engine.teams.upload.errors import ArchiveError, quote_name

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
_NOT_PLAIN = re.compile(rb"[\0\x80-\xff]")
_HEAD = 4000  # Bytes searched for the first two lines.
_NOT_ASCII = re.compile(rb"(?<![^\r\n])[\x00-\t\v\f\x0e-\x7f]*+[\x80-\xff][^\r\n]*")  # One line.
_TO_COMMENT = re.compile(
    rb"""(?:[^'"#]++|'(?:[^\\']++|\\.)*+'|"(?:[^\\"]++|\\.)*+")*+#""", re.DOTALL
)
_MAX_REPAIRS = 10_000  # Lines.


def normalise_source(name: str, data: bytes) -> tuple[bytes, str]:
    """Convert a Python file to an encoding that the sandbox can read, and return `(source, note)`.

    The note for the student is "" unless characters were lost. Raises `ArchiveError`, naming the
    line where possible, if the file cannot be decoded.
    """
    _check_kind(name, data)
    encoding: str = json.detect_encoding(data)  # Python itself cannot run UTF-16 and UTF-32.
    declared = _declared_encoding(name, data) if encoding.startswith("utf-8") else ""
    if encoding == "utf-8":
        encoding = declared
    try:
        text = data.decode(encoding)
    except UnicodeDecodeError:
        return _repair_comments(name, data)
    is_readable = encoding in _SANDBOX_ENCODINGS and declared in (encoding, "utf-8")
    return _reject_null_bytes(name, data if is_readable else _as_utf8(text)), ""


def _check_kind(name: str, data: bytes) -> None:
    start = b"".join(data[:_HEAD].removeprefix(codecs.BOM_UTF8).split()[:2]).lower()
    for head, what in _OTHER_FORMATS.items():
        if start.startswith(head.replace(b" ", b"")):
            raise ArchiveError("source_kind", f"{quote_name(name)} is not Python code but {what}.")


def _declared_encoding(name: str, data: bytes) -> str:
    """Return the codec in which Python would read the file without its byte order mark."""
    # Python would also reject an undecodable comment or a null byte here, with no line number.
    lines = _NOT_PLAIN.sub(b"", data[:_HEAD]).splitlines(keepends=True)
    with suppress(SyntaxError, LookupError, UnicodeError):
        declared, _ = tokenize.detect_encoding(iter(lines).__next__)
        if (codec := codecs.lookup(declared).name) in _ACCEPTED_ENCODINGS:
            return codec
    raise ArchiveError(
        "source_encoding",
        f"{quote_name(name)} declares an encoding that is not supported. Save the file as UTF-8, "
        "and change the coding comment at the top to utf-8.",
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


def _repair_comments(name: str, data: bytes) -> tuple[bytes, str]:
    """Replace undecodable characters in comments, and return `(source, note for the student)`.

    Comments do not affect a match, so their encoding need not be known, and staff who import a
    team cannot have it saved again. Raises `ArchiveError` if undecodable characters also
    appear outside comments.
    """
    repaired = _NOT_ASCII.sub(_repair_comment, data, _MAX_REPAIRS)
    try:
        text = repaired.decode("utf-8")
    except UnicodeDecodeError as error:
        raise ArchiveError(
            "source_encoding",
            f"{quote_name(name)}, line {_line(repaired, error.start)}, is not valid UTF-8, and "
            "the file does not declare another encoding. Open the file in your editor and save "
            "it as UTF-8.",
        ) from error
    note = (
        f"{quote_name(name)} is not saved as UTF-8. The code still works, but some characters in "
        "its comments were lost. Save the file as UTF-8 to keep them."
    )
    return _reject_null_bytes(name, _as_utf8(text)), note if repaired != data else ""


def _repair_comment(line: re.Match[bytes]) -> bytes:
    code = _TO_COMMENT.match(line[0])
    end = code.end() if code else len(line[0])
    return line[0][:end] + line[0][end:].decode("utf-8", "replace").encode()
