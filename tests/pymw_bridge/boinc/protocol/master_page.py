"""Reading a project's master page as a BOINC client does."""

from __future__ import annotations

import re

from pymw_bridge.boinc.protocol.xml_writer import MAX_NAME_BYTES

_SCHEDULERS = re.compile(
    r'<scheduler>([^<]*+)</scheduler>|^<link rel="boinc_scheduler" href="([^"]*+)">'
)


def find_schedulers(page: str) -> list[str]:
    """Return the distinct scheduler URLs that a client would find on a master page, in order.

    Like a real client, this function reads the page line by line, at most 255 bytes at a time.
    """
    found: dict[str, None] = {}
    for line in page.splitlines():
        encoded = line.encode()
        for at in range(0, len(encoded), MAX_NAME_BYTES):
            part = encoded[at : at + MAX_NAME_BYTES].decode("utf-8", "replace")
            found |= {(match[1] or match[2]).strip(): None for match in _SCHEDULERS.finditer(part)}
    return [url for url in found if url]
