"""The agents of the demo, and how it shows what it waits for."""

from __future__ import annotations

import io

import pytest

from pacman_engine.teams.upload.archive import read_upload
from tournament.processes.demo import entrants
from tournament.processes.demo.progress import Bar


@pytest.mark.parametrize("name", entrants.entrant_names())
def test_every_entrant_is_an_upload_that_the_site_takes(name: str):
    data = entrants.archive_of(name).to_zip()
    assert read_upload(data, f"{name}.zip").to_zip() == data


def test_a_bar_is_a_line_for_every_tenth_where_nothing_can_be_redrawn():
    out = io.StringIO()
    bar = Bar(out, "Matches")
    for number in range(101):
        bar.show(number / 100, f"{number} of 100")
    bar.end()
    lines = out.getvalue().splitlines()
    assert len(lines) == 11
    assert lines[-1] == f"Matches   {'#' * 30} 100%  100 of 100"


def test_a_bar_on_a_terminal_is_drawn_in_place():
    class Terminal(io.StringIO):
        def isatty(self) -> bool:
            return True

    out = Terminal()
    bar = Bar(out, "Checks")
    bar.show(0.0, "0 of 2")
    bar.show(0.5, "1 of 2")
    bar.end()
    assert out.getvalue().count("\n") == 1
    assert out.getvalue().count("\r\033[K") == 2
