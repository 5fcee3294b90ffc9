"""Tests that very large literals keep their value when they are compiled in chunks."""

from __future__ import annotations

import pytest

from pacman_engine.teams.loader.large_literals import (
    LARGE_SOURCE_SIZE,
    TableLoader,
    extract_large_literals,
)

ROWS = [f"(({n}, 'a}},b'), North): {n / 2}" for n in range(LARGE_SOURCE_SIZE // 20)]
NUMBERS = ", ".join(map(str, range(LARGE_SOURCE_SIZE // 5)))
SPLITTABLE = {
    "a dictionary": f"{{{', '.join(ROWS)}}}",
    "one with a row a line, and comments": "{  # don't {\n    "
    + ",  # [\n    ".join(ROWS)
    + ",\n}",
    "an argument": f"Counter({{{', '.join(ROWS)}}})",
    "a list": f"[{NUMBERS}]",
    "a tuple": f"({NUMBERS})",
    "a set": f"{{{NUMBERS}}}",
}
UNSPLITTABLE = {
    "a comprehension": f"[(a, b) for a, b in [{', '.join(['(1, 2)'] * (LARGE_SOURCE_SIZE // 8))}]]",
    "a function": f"[{', '.join(['lambda a, b: a'] * (LARGE_SOURCE_SIZE // 15))}]",
}


def source_of(literal):
    return f"from collections import Counter\nNorth = 'N'\nQ = {literal}\ndef fail(): 1 / 0\n"


def run(source, path):
    module = type(pytest)("learnt")
    path.write_text(source)
    TableLoader("learnt", str(path)).exec_module(module)
    return module


@pytest.mark.parametrize("literal", SPLITTABLE.values(), ids=SPLITTABLE)
def test_a_large_literal_is_the_same_in_pieces(tmp_path, literal):
    short, found = extract_large_literals(source_of(literal))
    assert len(short) < len(literal) / 10
    assert len(found[0][1]) > 2
    module = run(source_of(literal), tmp_path / "learnt.py")
    assert eval(literal, vars(module)) == module.Q
    assert module.fail.__code__.co_firstlineno == source_of(literal).count("\n")


@pytest.mark.parametrize("literal", UNSPLITTABLE.values(), ids=UNSPLITTABLE)
def test_an_expression_that_cannot_be_split_is_compiled_whole(tmp_path, literal):
    assert len(run(source_of(literal), tmp_path / "learnt.py").Q) > 1000
