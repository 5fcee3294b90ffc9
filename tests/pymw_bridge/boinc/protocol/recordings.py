"""Loads the traffic recorded between an official BOINC server and a BOINC 7.20.5 client."""

from __future__ import annotations

from pathlib import Path

FOLDER = Path(__file__).parents[3] / "data" / "boinc"
REQUESTS = sorted(path.name for path in FOLDER.glob("*_request.xml"))
REPLIES = sorted(path.name for path in FOLDER.glob("[0-9]*_reply.xml"))


def recorded(name: str) -> bytes:
    return (FOLDER / name).read_bytes()
