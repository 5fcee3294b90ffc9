"""The bytes that a visitor with an empty cache downloads for a page."""

from __future__ import annotations

import gzip
import re

from tournament.core.http import static_files


def page_weight(page: str) -> int:
    """Count the page as it is, and the static files that it names compressed. Leave out GIFs."""
    files, names = static_files.contents(), set(re.findall(r'"/static/([^"#?]+)', page))
    assert static_files.SHEET in names
    sizes = (len(gzip.compress(files[name])) for name in names if not name.endswith(".gif"))
    return len(page.encode()) + sum(sizes)
