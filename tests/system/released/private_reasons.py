"""The reasons that the releases showed to outsiders, and that now only staff or a team can read."""

from __future__ import annotations

import json
from collections.abc import Iterator

_SHOWN_INSTEAD = {
    "Der Rechner stand schief": "(private)",  # a ruling
    "Zählt nicht": "(private)",  # an annulment
    "Übungshalber": "",  # a removal
    "Exkursion": "",  # extra time
}


def as_text(document: object) -> str:
    return json.dumps(document, ensure_ascii=False)


def for_outsiders(recorded: str) -> str:
    """Return a recorded CSV or JSON text as someone who is not on the staff gets it today."""
    for reason, instead in _SHOWN_INSTEAD.items():
        recorded = recorded.replace(reason, instead)
    return recorded


def lost_reasons(where: str, for_staff: str, recorded: str) -> Iterator[str]:
    for reason in _SHOWN_INSTEAD:
        if reason in recorded and reason not in for_staff:
            yield f"{where} lacks {reason} for staff"
