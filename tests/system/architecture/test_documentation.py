"""Links in the documentation work, and every stored format is documented."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
PAGES = [*sorted(ROOT.glob("*.md")), *sorted((ROOT / "docs").glob("*.md"))]
LINK = re.compile(r"\]\(([^)\s]+)\)", re.DOTALL)


def anchors(page: Path) -> set[str]:
    """Return the URL fragments of all headings in a Markdown page."""
    headings = re.findall(r"^#+ (.*)$", page.read_text(encoding="utf-8"), flags=re.MULTILINE)
    plain = (re.sub(r"[^\w\- ]", "", heading.lower()) for heading in headings)
    return {heading.replace(" ", "-") for heading in plain}


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_every_internal_link_has_a_target(page: Path) -> None:
    for link in LINK.findall(page.read_text(encoding="utf-8")):
        if link.startswith(("http:", "https:")):
            continue
        path, _, anchor = link.partition("#")
        target = page.parent / path if path else page
        assert target.exists(), link
        if anchor:
            assert anchor in anchors(target), link


def test_every_stored_format_is_documented() -> None:
    table = (ROOT / "docs" / "developers.md").read_text("utf-8")
    sources = [
        p
        for top in ("pacman_engine", "pymw_bridge", "tournament")
        for p in (ROOT / top).rglob("*.py")
    ]
    written = re.compile(r"""FORMAT\w*(?:: Final)? = "([^"]+)"|"format":"([^"/]+/\d+)\"""")
    found = {a or b for path in sources for a, b in written.findall(path.read_text("utf-8"))}
    assert len(found) >= 10
    assert {name for name in found if f"`{name}`" not in table} == set()
