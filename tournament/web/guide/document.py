"""Data classes for a parsed page of the guide and its sections."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import takewhile

from django.utils.safestring import SafeString


@dataclass(frozen=True)
class Section:
    """A heading and the content below it, up to the next heading."""

    level: int
    title: str
    anchor: str
    passages: tuple[str, ...]
    """The section's paragraphs, list items, table rows and code samples, as plain text."""
    html: SafeString
    """The rendered section, including its heading unless that heading is the page title."""


@dataclass(frozen=True)
class GuidePage:
    """A parsed page of the guide. The first section contains the title and the introduction."""

    sections: tuple[Section, ...]

    @property
    def title(self) -> str:
        return self.sections[0].title

    @property
    def chapters(self) -> list[Section]:
        return [section for section in self.sections if section.level == 2]

    def chapter(self, anchor: str) -> SafeString:
        """Return the HTML of one section and its subsections, for embedding in another page."""
        first = next(section for section in self.sections if section.anchor == anchor)
        return SafeString("".join(section.html for section in (first, *self.subsections(first))))

    def subsections(self, parent: Section) -> list[Section]:
        following = self.sections[self.sections.index(parent) + 1 :]
        return list(takewhile(lambda section: section.level > parent.level, following))
