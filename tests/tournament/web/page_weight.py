"""The uncompressed size of a page with its files."""

from __future__ import annotations

import re

from tournament.core.http import static_files


def page_weight(page: str) -> int:
    """Count the static files as they are published, with their imports. Leave out GIFs."""
    files, names = static_files.contents(), set(re.findall(r'"/static/([^"#?]+)', page))
    assert static_files.SHEET in names
    sizes = (len(files[name]) for name in names if not name.endswith(".gif"))
    return len(page.encode()) + sum(sizes)
