"""The comment that is sent to a learning platform with a grade.

The platform overwrites any teacher's comment with ours, so ours includes the teacher's text.
"""

from __future__ import annotations

import re
from html.parser import HTMLParser

from tournament.classroom.grades.platform_export.earlier_feedback import EarlierExplanations
from tournament.classroom.grades.platform_export.feedback import ExistingFeedback, read_feedback

_HTML = re.compile(r"</(p|div|a|li|span|b|i|em|strong|td|h\d)>|<br\s*/?>|<img\s", re.IGNORECASE)
_BLOCKS = {"p", "div", "br", "li", "tr", "blockquote", "pre", *(f"h{n}" for n in range(1, 7))}


def read_comment(comment: str, explanation: str) -> tuple[ExistingFeedback, bool]:
    """Return the teacher's part of a comment as plain text, and whether it was formatted.

    HTML is converted because Moodle would display the raw tags if we sent them back.
    """
    found = read_feedback(comment, explanation, EarlierExplanations())
    if not _HTML.search(found.comment):
        return found, False
    parser = _TextExtractor()
    parser.feed(comment)
    parser.close()
    text = re.sub(r"\s*\n\s*", "\n", "".join(parser.parts)).strip()
    found = read_feedback(text, explanation, EarlierExplanations())
    return found, bool(found.comment)


class _TextExtractor(HTMLParser):
    """Converts HTML to text, keeping line breaks, list items and link and image URLs."""

    def __init__(self) -> None:
        super().__init__()
        self.parts: list[str] = []
        self._link = ""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.parts.append({"li": "\n- ", "td": " "}.get(tag, "\n" if tag in _BLOCKS else ""))
        if source := dict(attrs).get("src"):
            self.parts.append(f"({source})")
        if tag == "a":
            self._link = dict(attrs).get("href") or ""

    def handle_endtag(self, tag: str) -> None:
        if tag == "a" and self._link not in "".join(self.parts[-1:]):
            self.parts.append(f" ({self._link})")
        self.parts.append("\n" if tag in _BLOCKS else "")

    def handle_data(self, data: str) -> None:
        self.parts.append(data)
