"""The printed output of a check or a match, for `components/log_viewer.html`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class OutputStream:
    id: str
    title: str
    text: str
    is_truncated: bool


def output_streams(
    log: Mapping[str, Any], *, stdout: tuple[str, str], stderr: tuple[str, str]
) -> list[OutputStream]:
    """Return the non-empty streams of `log`. `stdout` and `stderr` are (element ID, title)."""
    return [
        OutputStream(element_id, title, log[key], bool(log.get("truncated")))
        for key, (element_id, title) in (("stdout", stdout), ("stderr", stderr))
        if log.get(key)
    ]
