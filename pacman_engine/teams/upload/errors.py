"""The error for rejected uploads, and helpers for quoting untrusted file names in its messages."""

from __future__ import annotations

from collections.abc import Sequence


class ArchiveError(ValueError):
    """An upload that cannot be accepted.

    `sentence` is a short message that explains to the student what to change. `code` is a stable
    identifier for the reason, used in tests and statistics. `choices` lists the possible main files
    if the student only needs to pick one.
    """

    def __init__(self, code: str, sentence: str, choices: tuple[str, ...] = ()) -> None:
        super().__init__(sentence)
        self.code = code
        self.sentence = sentence
        self.choices = choices


def quote_name(name: str, limit: int = 80) -> str:
    """Quote an untrusted path for a message, shortened in the middle to keep the file name."""
    plain = repr(name)
    head = limit // 3
    return plain if len(plain) <= limit else f"{plain[:head]}…{plain[head - limit :]}"


def quote_names(names: Sequence[str], limit: int = 80) -> list[str]:
    """Quote untrusted paths for a message, shortening those that are longer than `limit`.

    If two paths would look the same after shortening, the part where they first differ is kept.
    """
    short = [quote_name(name, limit) for name in names]
    result = []
    for name, text in zip(names, short, strict=True):
        alike = [repr(other) for other, its in zip(names, short, strict=True) if its == text]
        plain = repr(name)
        shared = [_first_difference(plain, other) for other in alike if other != plain]
        result.append(_around(plain, shared, limit // 4) if shared else text)
    return result


def _first_difference(first: str, second: str) -> int:
    pairs = enumerate(zip(first, second, strict=False))
    return next((at for at, (a, b) in pairs if a != b), min(len(first), len(second)))


def _around(text: str, positions: list[int], reach: int) -> str:
    """Shorten `text` to its start, its end and `reach` characters around each of `positions`."""
    result, end = "", 0
    for position in sorted({0, *positions, len(text)}):
        start = max(end, position - reach)
        result += ("…" if start > end else "") + text[start : position + reach]
        end = position + reach
    return result
