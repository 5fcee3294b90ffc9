"""Tests that the code that identifies an error hint survives truncation and cannot be forged."""

from __future__ import annotations

import re

import pytest

from pacman_engine.teams.diagnosis.hint_codes import (
    MAX_HINT_LENGTH,
    Hint,
    HintCode,
    format_hint,
    parse_hint,
)
from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault


def test_every_code_is_kebab_case_and_can_be_read_back() -> None:
    for code in HintCode:
        assert re.fullmatch(r"[a-z\d]+(-[a-z\d]+)*", code)
        assert parse_hint(format_hint(Hint(code, "Use grid[x] [y]."))) == (code, "Use grid[x] [y].")


@pytest.mark.parametrize(
    "length",
    [MAX_HINT_LENGTH - 14, MAX_HINT_LENGTH - 13, MAX_HINT_LENGTH - 12, 5 * MAX_HINT_LENGTH],
)
def test_a_long_hint_loses_text_but_not_its_code(length: int) -> None:
    stored = format_hint(Hint(HintCode.EMPTY_LIST, "x" * length))
    assert len(stored) <= MAX_HINT_LENGTH
    code, text = parse_hint(stored)
    assert code is HintCode.EMPTY_LIST
    assert text.endswith("…") == (length + len(" [empty-list]") > MAX_HINT_LENGTH)


@pytest.mark.parametrize(
    "stored",
    ["", "empty-list]", "Return actions [number]", "See [empty-list] first.", "a [empty-list]\n"],
)
def test_text_that_does_not_end_with_a_known_code_is_left_alone(stored: str) -> None:
    assert parse_hint(stored) == (None, stored)


@pytest.mark.parametrize("module", ["a [empty-list]", "a [empty-list]" * 200])
def test_a_module_name_cannot_choose_the_code(module: str) -> None:
    fault = TeamFault(FaultKind.LOAD, "x", error="ModuleNotFoundError", module=module)
    assert parse_hint(hint_for(fault)).code is HintCode.MISSING_MODULE
