"""Where headings and links of docs/ are found on the site: the same as in the repository."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from django.templatetags.static import static
from django.urls import reverse

from tournament.web.guide.contents import NAMES, title

_TEXT = re.compile(r"(?P<name>[\w-]+)\.md(?P<anchor>#.*)?")
_ELSEWHERE = re.compile(r"https?://|#")


def anchors(headings: Iterable[str]) -> Iterator[str]:
    """The names by which GitHub links the headings of one text, in their order."""
    seen: dict[str, int] = {}
    for heading in headings:
        plain = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        again = seen[plain] = seen.get(plain, -1) + 1
        yield f"{plain}-{again}" if again else plain


def address(link: str) -> str:
    """The address on the site of a link in docs/; empty for files that it does not show."""
    if _ELSEWHERE.match(link):
        return link
    found = _TEXT.fullmatch(link)
    if found is None or found["name"] not in NAMES:
        return ""
    return reverse("guide:text", args=[found["name"]]) + (found["anchor"] or "")


def words(link: str, text: str) -> str:
    """What a link says: the title of a text, where the repository says the name of its file."""
    found = _TEXT.fullmatch(link)
    if found is None or text != link or found["name"] not in NAMES:
        return text
    return title(found["name"])


def picture(link: str) -> str:
    """The address of a picture in docs/images/."""
    return static(f"guide/{link.removeprefix('images/')}")
