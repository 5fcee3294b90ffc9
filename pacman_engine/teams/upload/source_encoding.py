"""Conversion of uploaded Python files to an encoding that the sandbox can read.

The sandbox supports UTF-8 and a few Western encodings. Files in other encodings are converted to
UTF-8 with their line numbers preserved, so that every host runs the same text.
"""

from __future__ import annotations

import codecs
import re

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
# Encoding names that only Python on Windows has, for that computer's own code page.
_WINDOWS_ENCODINGS = frozenset({"cp65001", "mbcs", "ansi", "dbcs", "oem"})
_BYTE_ORDER_MARKS = (  # Order matters: the UTF-32-LE mark starts with the UTF-16-LE mark.
    (codecs.BOM_UTF32_LE, "utf-32-le"),
    (codecs.BOM_UTF32_BE, "utf-32-be"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)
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
_PLAIN = re.compile("[ -~]")  # All source code contains printable ASCII.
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
    wide = _decode_utf16_or_utf32(data)
    if wide is not None:
        return _reject_null_bytes(name, _as_utf8(wide)), ""
    marked = data.startswith(codecs.BOM_UTF8)
    found = _DECLARATION.match(data[:_HEAD].removeprefix(codecs.BOM_UTF8))
    declared = found[1].decode("utf-8", "replace") if found else "utf-8"
    encoding, known = _codec(declared)
    if not encoding:
        raise _unsupported_encoding(name, declared)
    text = _decoded(data, "utf-8" if marked else encoding)
    if (
        text is not None
        and known
        and encoding in _SANDBOX_ENCODINGS
        and (encoding == "utf-8" or not marked)
    ):
        return _reject_null_bytes(name, data), ""
    if text is None:
        text = _decoded(data, "utf-8")
    if text is not None:
        return _reject_null_bytes(name, _as_utf8(text)), ""
    return _repair_comments(name, data)


def _check_kind(name: str, data: bytes) -> None:
    start = b"".join(data[:_HEAD].removeprefix(codecs.BOM_UTF8).split()[:2]).lower()
    for head, what in _OTHER_FORMATS.items():
        if start.startswith(head.replace(b" ", b"")):
            raise ArchiveError("source_kind", f"{quote_name(name)} is not Python code but {what}.")


def _decode_utf16_or_utf32(data: bytes) -> str | None:
    """Decode UTF-16 or UTF-32, with or without a byte order mark. Return None for other files."""
    for mark, encoding in _BYTE_ORDER_MARKS:
        if data.startswith(mark):
            text = _decoded(data[len(mark) :], encoding)
            return text if text and _PLAIN.search(text) else None
    even, odd = data[:400:2], data[1:400:2]
    for encoding, high, low in (("utf-16-le", odd, even), ("utf-16-be", even, odd)):
        if high.count(0) > len(high) // 2 and 0 not in low:
            return _decoded(data, encoding)
    return None


def _decoded(data: bytes, encoding: str) -> str | None:
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        return None


def _codec(declared: str) -> tuple[str, bool]:
    """Return `(codec name, whether Python accepts the declared name)` for a coding declaration.

    The codec name is "" if the encoding is not supported. Line-ending suffixes that some editors
    add, as in `latin-1-unix`, are ignored.
    """
    name = declared.lower().replace("_", "-")
    if name in _WINDOWS_ENCODINGS:
        return "utf-8", False
    plain = re.sub(r"-(unix|dos|mac)$", "", name)
    try:
        codec = codecs.lookup(plain).name
    except LookupError:
        return "", False
    by_name = plain == name or name.startswith(("utf-8-", "latin-1-", "iso-8859-1-"))
    return codec if codec in _ACCEPTED_ENCODINGS else "", by_name


def _unsupported_encoding(name: str, declared: str) -> ArchiveError:
    return ArchiveError(
        "source_encoding",
        f"{quote_name(name)} declares the encoding {quote_name(declared)}, which is not "
        "supported. Save the file as UTF-8, and change the coding comment at the top to utf-8.",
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

    Raises `ArchiveError` if undecodable characters also appear outside comments.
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
    return _reject_null_bytes(name, _as_utf8(text)), (
        f"{quote_name(name)} is not saved as UTF-8. The code still works, but some characters in "
        "its comments were lost. Save the file as UTF-8 to keep them."
    )


def _repair_comment(line: re.Match[bytes]) -> bytes:
    code = _TO_COMMENT.match(line[0])
    end = code.end() if code else len(line[0])
    return line[0][:end] + line[0][end:].decode("utf-8", "replace").encode()
