"""The explanation of a grade: its text, and an outline by which pages style and shorten it."""

from __future__ import annotations

from collections.abc import Iterable
from enum import StrEnum
from typing import NamedTuple


class Kind(StrEnum):
    """The kind of an explanation's line. Values are stored, and also used as CSS classes."""

    PART = "part"
    RUN = "run"  # the heading of one run's parts
    WHOLE = "whole"  # applies to the whole grade, even if it follows a run


class Line(NamedTuple):
    """A line of a grade's explanation.

    `summary` is the start of `text` that the explanation's short form shows, or "" to omit the
    line.
    """

    kind: Kind
    text: str
    summary: str


class Explanation(NamedTuple):
    """A grade's explanation. `outline` has `KIND:LENGTH:SUMMARY_LENGTH` for each line of `text`.

    Lengths are used because a comment can contain any character, including a line break.
    """

    text: str = ""
    outline: str = ""

    @classmethod
    def line(cls, summary: str, details: str = "", kind: Kind = Kind.PART) -> Explanation:
        text = f"{summary} {details}".strip()
        return cls(text, f"{kind}:{len(text)}:{len(summary)}")

    @classmethod
    def detail(cls, text: str, kind: Kind = Kind.WHOLE) -> Explanation:
        return cls.line("", text, kind)

    @classmethod
    def join(cls, parts: Iterable[Explanation]) -> Explanation:
        found = [one for one in parts if one.text]
        return cls("\n".join(one.text for one in found), " ".join(one.outline for one in found))

    def followed_by(self, other: Explanation) -> Explanation:
        return self.join((self, other))

    def as_details(self) -> Explanation:
        return self.join(self.detail(one.text, one.kind) for one in self.lines)

    @property
    def lines(self) -> list[Line]:
        """Split `text` into lines by `outline`. If the two disagree, no line is shortened."""
        found, start = [], 0
        for word in self.outline.split():
            kind, length, summary_length = word.split(":")
            text = self.text[start : start + int(length)]
            found.append(Line(Kind(kind), text, text[: int(summary_length)]))
            start += int(length) + 1
        if start != len(self.text) + 1:
            return [Line(Kind.PART, text, text) for text in self.text.splitlines()]
        return found

    @property
    def summary(self) -> list[str]:
        return [one.summary.removesuffix(".") for one in self.lines if one.summary]
