"""Tests that the sandbox backends, the site and docs/rules.md agree on the limits for agents."""

from __future__ import annotations

import re
from pathlib import Path

from django.conf import settings

from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.output import CAPACITY, OUTPUT_BYTES
from pacman_engine.teams.runners.wasm import REPLY_CHARACTERS
from pacman_engine.teams.upload.unzip import RATIO_FLOOR, Limits
from pymw_bridge.interpreter.constants import MEMORY
from pymw_bridge.interpreter.guest.bootstrap import MAX_RECURSION
from pymw_bridge.interpreter.guest.files import MAX_DEPTH, MAX_ENTRIES, OVERLAY_BYTES
from pymw_bridge.interpreter.guest.open_files import MAX_OPEN
from pymw_bridge.interpreter.native.limits import ProcessLimits

JAIL = ProcessLimits()
ROOT = Path(__file__).parents[3]
PAGE = (ROOT / "docs" / "rules.md").read_text(encoding="utf-8")


def test_the_documented_limits_match_the_code() -> None:
    times, upload = TimeLimits(), Limits()
    megabytes = [JAIL.memory, OVERLAY_BYTES, CAPACITY, upload.upload_bytes, upload.unpacked_bytes]
    counts = [MAX_ENTRIES, MAX_DEPTH, MAX_OPEN, MAX_RECURSION, REPLY_CHARACTERS, JAIL.open_files]
    counts += [JAIL.folder_entries, upload.files, upload.depth, upload.ratio]
    values = [
        *(f"{one:.0f} s" for one in (times.startup, times.move, times.total, times.final)),
        *(f"{size // 1_000_000} MB" for size in megabytes),
        *(f"{size // 1_000} kB" for size in (OUTPUT_BYTES, RATIO_FLOOR)),
        *(f"{count} " for count in (*counts, settings.UPLOADS_PER_HOUR)),
        f"{MEMORY >> 20} MiB",
    ]
    text = re.sub(r"(?<=\d)[ ,](?=\d{3}\b)", "", PAGE).replace(",", " ")
    assert [value for value in values if not re.search(rf"\b{value}", text)] == []


def test_the_local_check_and_the_site_have_the_same_upload_size_limit() -> None:
    assert Limits().upload_bytes == settings.UPLOAD_MAX_BYTES


def test_native_and_wasm_backends_share_file_output_and_reply_limits() -> None:
    assert JAIL.file_bytes == JAIL.folder_bytes == OVERLAY_BYTES
    assert (JAIL.output_bytes, JAIL.reply_bytes) == (OUTPUT_BYTES, REPLY_CHARACTERS)
