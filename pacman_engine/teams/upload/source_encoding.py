"""Python sources as people save them, made fit for the Python of the sandbox.

That one reads UTF-8 and a few Western encodings. Sources in others become UTF-8, line for line, so
that every host plays the same text.
"""

from __future__ import annotations

import codecs
import re

from pacman_engine.teams.upload.errors import ArchiveError, shown

# What a source may stay in: the sandbox has their codecs.
_STAYS = frozenset({"utf-8", "utf-8-sig", "ascii", "iso8859-1", "iso8859-15", "cp1252"})
# All that are read. Others of Python's codecs take hours for a few megabytes.
_READ = _STAYS | {
    *("gb2312", "gbk", "gb18030", "big5", "big5hkscs", "cp950", "euc_kr", "cp949", "johab"),
    *("shift_jis", "shift_jis_2004", "cp932", "euc_jp", "euc_jis_2004", "iso2022_jp"),
    *("koi8-r", "koi8-u", "koi8-t", "ptcp154", "kz1048"),
    *("mac-roman", "mac-cyrillic", "mac-greek", "mac-latin2", "mac-turkish", "mac-iceland"),
    *(f"iso8859-{part}" for part in range(2, 17)),
    *(f"cp{page}" for page in range(1250, 1259)),
    *(f"cp{page}" for page in (437, 720, 737, 775, 850, 852, 855, 857, 858, 874, 1125)),
    *(f"cp{page}" for page in (*range(860, 867), 869)),
}
# Names that only Python on Windows knows, for whatever that computer uses.
_OF_WINDOWS = frozenset({"cp65001", "mbcs", "ansi", "dbcs", "oem"})
_MARKS = (  # the first one begins with the third
    (codecs.BOM_UTF32_LE, "utf-32-le"),
    (codecs.BOM_UTF32_BE, "utf-32-be"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)
_DECLARATION = re.compile(  # in one of the first two lines; the first one may hold no code then
    rb"(?:[ \t\f]*(?:#[^\r\n]*)?(?:\r\n|\r|\n))?[ \t\f]*#[^\r\n]*?coding[:=][ \t]*([-\w.]+)"
)
# What is often saved under the name of a source instead of it, and what to do then.
_MISTAKEN = {
    b"<!doctype html": "a web page. Download the file itself (on GitHub, use the Raw button)",
    b"<html": "a web page. Download the file itself (on GitHub, use the Raw button)",
    b"{\\rtf": "a rich text (RTF) document. Save it as plain text",
    b"%pdf-": "a PDF document. Copy the code into a plain text file",
    b'{"cells"': "a Jupyter notebook. Export it as a Python file",
}
_PLAIN = re.compile("[ -~]")  # there is no source without
_HEAD = 4000  # bytes in which the first two lines are looked for
_NOT_ASCII = re.compile(rb"(?<![^\r\n])[\x00-\t\v\f\x0e-\x7f]*+[\x80-\xff][^\r\n]*")  # a line
_TO_COMMENT = re.compile(
    rb"""(?:[^'"#]++|'(?:[^\\']++|\\.)*+'|"(?:[^\\"]++|\\.)*+")*+#""", re.DOTALL
)
_MOST_MENDED = 10_000  # lines


def readable(name: str, data: bytes) -> tuple[bytes, str]:
    """The source as the sandbox reads it, and a note if something in it is lost.

    ArchiveError, naming the line, if nobody can know what it says.
    """
    _check_kind(name, data)
    wide = _wide(data)
    if wide is not None:
        return _without_zeros(name, _as_utf8(wide)), ""
    marked = data.startswith(codecs.BOM_UTF8)
    found = _DECLARATION.match(data[:_HEAD].removeprefix(codecs.BOM_UTF8))
    declared = found[1].decode("utf-8", "replace") if found else "utf-8"
    encoding, known = _codec(declared)
    if not encoding:
        raise _strange(name, declared)
    text = _decoded(data, "utf-8" if marked else encoding)
    if text is not None and known and encoding in _STAYS and (encoding == "utf-8" or not marked):
        return _without_zeros(name, data), ""
    if text is None:
        text = _decoded(data, "utf-8")
    if text is not None:
        return _without_zeros(name, _as_utf8(text)), ""
    return _with_lost_comments(name, data)


def _check_kind(name: str, data: bytes) -> None:
    start = b"".join(data[:_HEAD].removeprefix(codecs.BOM_UTF8).split()[:2]).lower()
    for head, what in _MISTAKEN.items():
        if start.startswith(head.replace(b" ", b"")):
            raise ArchiveError("source_kind", f"{shown(name)} is not Python code but {what}.")


def _wide(data: bytes) -> str | None:
    """The text of a file in UTF-16 or UTF-32, marked as that or not; else None."""
    for mark, encoding in _MARKS:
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
    """The codec of a declaration, if it is one that is read; whether Python knows it by that name.

    Some editors add how lines end: latin-1-unix.
    """
    name = declared.lower().replace("_", "-")
    if name in _OF_WINDOWS:
        return "utf-8", False
    plain = re.sub(r"-(unix|dos|mac)$", "", name)
    try:
        codec = codecs.lookup(plain).name
    except LookupError:
        return "", False
    by_name = plain == name or name.startswith(("utf-8-", "latin-1-", "iso-8859-1-"))
    return codec if codec in _READ else "", by_name


def _strange(name: str, declared: str) -> ArchiveError:
    return ArchiveError(
        "source_encoding",
        f"{shown(name)} declares the encoding {shown(declared)}, which is not supported. Save the "
        "file as UTF-8, and change the coding comment at the top to utf-8.",
    )


def _as_utf8(text: str) -> bytes:
    """The text in UTF-8, which it then also declares, if it declares anything."""
    data = text.removeprefix("\ufeff").encode("utf-8", "replace")
    found = _DECLARATION.match(data[:_HEAD])
    return data[: found.start(1)] + b"utf-8" + data[found.end(1) :] if found else data


def _without_zeros(name: str, data: bytes) -> bytes:
    if 0 not in data:
        return data
    raise ArchiveError(
        "source_encoding",
        f"{shown(name)}, line {_line(data, data.index(0))}, contains null bytes, which Python "
        "code cannot contain. Open the file in your editor and save it as UTF-8.",
    )


def _line(data: bytes, place: int) -> int:
    ends = [data.count(end, 0, place) for end in (b"\n", b"\r", b"\r\n")]
    return ends[0] + ends[1] - ends[2] + 1


def _with_lost_comments(name: str, data: bytes) -> tuple[bytes, str]:
    """The source, if all letters that nobody can read are in comments, where they are replaced."""

    mended = _NOT_ASCII.sub(_with_lost_comment, data, _MOST_MENDED)
    try:
        text = mended.decode("utf-8")
    except UnicodeDecodeError as error:
        raise ArchiveError(
            "source_encoding",
            f"{shown(name)}, line {_line(mended, error.start)}, is not valid UTF-8, and the file "
            "does not declare another encoding. Open the file in your editor and save it as "
            "UTF-8.",
        ) from error
    return _without_zeros(name, _as_utf8(text)), (
        f"{shown(name)} is not saved as UTF-8. The code still works, but some characters in its "
        "comments were lost. Save the file as UTF-8 to keep them."
    )


def _with_lost_comment(line: re.Match[bytes]) -> bytes:
    code = _TO_COMMENT.match(line[0])
    end = code.end() if code else len(line[0])
    return line[0][:end] + line[0][end:].decode("utf-8", "replace").encode()
