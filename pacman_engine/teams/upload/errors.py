"""Why an upload is refused."""

from __future__ import annotations

from collections.abc import Sequence


class ArchiveError(ValueError):
    """An upload that cannot be taken.

    ``sentence`` tells the author what to change, in one or two plain sentences;
    ``code`` is a short stable name of the reason, for tests and statistics. ``choices`` are the
    files that could play, if the author only has to say which.
    """

    def __init__(self, code: str, sentence: str, choices: tuple[str, ...] = ()) -> None:
        super().__init__(sentence)
        self.code = code
        self.sentence = sentence
        self.choices = choices


def shown(name: str, limit: int = 80) -> str:
    """Quote an untrusted name for a message. A long one loses its middle, not its file name."""
    plain = repr(name)
    head = limit // 3
    return plain if len(plain) <= limit else f"{plain[:head]}…{plain[head - limit :]}"


def shown_apart(names: Sequence[str], limit: int = 80) -> list[str]:
    """Quote several names as `shown` does, but keep the parts that distinguish them."""
    short = [shown(name, limit) for name in names]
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
    """Keep the start and the end of a text and the characters around the given positions."""
    result, end = "", 0
    for position in sorted({0, *positions, len(text)}):
        start = max(end, position - reach)
        result += ("…" if start > end else "") + text[start : position + reach]
        end = position + reach
    return result
