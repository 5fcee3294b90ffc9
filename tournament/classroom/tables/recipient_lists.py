"""Parsing pasted text that lists email recipients instead of being a table."""

from __future__ import annotations

import re
from email.utils import parseaddr

_Lines = list[tuple[int, list[str]]]
EMAIL_ADDRESS = re.compile(r"(?<![\w.+'%-])[\w.+'%-]++@[\w-]++(?:\.[\w-]++)++")
_RECIPIENT = re.compile(
    r'[\s,;]*+(?:("[^"]*+"\s*+|[^<>@;\n]*+)<([^<>]++)>|([^\s<>,;"@]++@[^\s<>,;"]++))[\s,;]*+'
)


def parse_recipients(text: str, limit: int) -> _Lines:
    """Parse text that is a list of recipients, as in the "To" field of an email.

    Returns a numbered [name, email address] row for each recipient, or no rows if the text has any
    other form. Parsing stops one row after `limit`.
    """
    text = re.sub(r"(?im)^(to|cc|bcc|an):", "", text)
    rows: _Lines = []
    at = 0
    while len(rows) <= limit and (found := _RECIPIENT.match(text, at)):
        name = (found[1] or "").strip()
        name = parseaddr(f"{name} <a@b>")[0] if name.startswith('"') else name
        rows.append((len(rows) + 1, ["" if "@" in name else name, found[2] or found[3]]))
        at = found.end()
    return rows if at == len(text) or len(rows) > limit else []


def team_lines(text: str, limit: int) -> _Lines:
    """Return [team, addresses] rows if every line looks like "Owls: a@x.edu, b@x.edu", else []."""
    rows: _Lines = []
    for number, line in enumerate(text.splitlines(), 1):
        team, _, members = line.partition(": ")
        if line.strip() and (
            re.search(r"(?i)[@,;\t]|^(to|b?cc|an)$", team) or not parse_recipients(members, limit)
        ):
            return []
        rows += [(number, [team, members])] if members else []
    return rows if any(members.count("@") > 1 for _, (_, members) in rows) else []
