"""What a text of the guide consists of."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import takewhile

from django.utils.safestring import SafeString


@dataclass(frozen=True)
class Section:
    """A heading with what stands below it, up to the next heading."""

    level: int
    title: str
    anchor: str
    passages: tuple[str, ...]
    """Its paragraphs, items of lists, rows of tables and samples as plain text."""
    html: SafeString
    """With its heading, but for that of the whole text."""


@dataclass(frozen=True)
class Text:
    """The first section has the title and what stands above all other headings."""

    sections: tuple[Section, ...]

    @property
    def title(self) -> str:
        """What the whole text is called."""
        return self.sections[0].title

    @property
    def chapters(self) -> list[Section]:
        """The sections that a table of contents names."""
        return [section for section in self.sections if section.level == 2]

    def chapter(self, anchor: str) -> SafeString:
        """One section with those below it, for a page that shows no more than that."""
        first = next(section for section in self.sections if section.anchor == anchor)
        return SafeString("".join(section.html for section in (first, *self.subsections(first))))

    def subsections(self, parent: Section) -> list[Section]:
        """Return the sections that are nested in `parent`."""
        following = self.sections[self.sections.index(parent) + 1 :]
        return list(takewhile(lambda section: section.level > parent.level, following))
