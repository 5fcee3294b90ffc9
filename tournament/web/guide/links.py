"""Conversion of the links in `docs/` to site URLs."""

from __future__ import annotations

import re

from django.templatetags.static import static
from django.urls import reverse

from tournament.web.guide.contents import NAMES, title

_PAGE_LINK = re.compile(r"(?P<name>[\w-]+)\.md(?P<anchor>#.*)?")
_UNCHANGED_LINK = re.compile(r"https?://|#")


def site_url(link: str) -> str:
    """Return the site URL for a link in `docs/`, or "" if the site does not serve the file."""
    if _UNCHANGED_LINK.match(link):
        return link
    found = _PAGE_LINK.fullmatch(link)
    if found is None or found["name"] not in NAMES:
        return ""
    return reverse("guide:text", args=[found["name"]]) + (found["anchor"] or "")


def link_text(link: str, text: str) -> str:
    """Return the text for a link, replacing a guide page's bare file name with its title."""
    found = _PAGE_LINK.fullmatch(link)
    if found is None or text != link or found["name"] not in NAMES:
        return text
    return title(found["name"])


def image_url(link: str) -> str:
    return static(f"guide/{link.removeprefix('images/')}")
