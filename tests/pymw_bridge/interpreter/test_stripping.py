"""Tests for the removal of comments and docstrings from an image's source code."""

from __future__ import annotations

import ast

import pytest

from pacman_engine.runtime import recipe
from pymw_bridge.interpreter.reproducible.stripping import without_comments, without_documentation

SOURCE = '''\
"""A module."""

LIMIT = 3  # a comment with a " and a (
"""An attribute."""
TEXT = """
# no comment  \\

\'\'\'"""
MARKS = ["#", '"', "\\\\", r"\\"#", f"{LIMIT:#x}"]


class Error(Exception):
    """The whole body."""


def total(
    first,  # a comment

    second,
):
    r"""A function with \\""" in it.

    More.
    """
    if first:
        """The whole body again."""
    """no""".upper()
    return first + \\
        second
'''


def code_of(source):
    """Return a dump of the syntax tree, without the statements that do nothing."""
    tree = ast.parse(source)
    for node in ast.walk(tree):
        for name in ("body", "orelse"):
            if isinstance(statements := getattr(node, name, None), list):
                statements[:] = [one for one in statements if not does_nothing(one)]
    return ast.dump(tree)


def does_nothing(node):
    is_constant = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    return isinstance(node, ast.Pass) or (is_constant and isinstance(node.value.value, str))


def test_the_code_of_every_module_in_the_image_stays_the_same():
    modules = [data.decode() for name, data in recipe().files.items() if name.endswith(".py")]
    for source in (SOURCE, *modules):
        stripped = without_documentation(source)
        assert code_of(stripped) == code_of(source)
        assert ast.get_docstring(ast.parse(stripped)) is None


def test_the_agent_api_keeps_its_docstrings_and_line_numbers():
    files = recipe().files
    documented = [files[name].decode() for name in files if name.startswith(recipe().documented)]
    assert documented
    for source in (SOURCE, *documented):
        trees = map(ast.parse, (source, without_comments(source)))
        assert len({ast.dump(tree, include_attributes=True) for tree in trees}) == 1


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("# a comment\n", "# it's\n    # longer\n"),
        ('  # a comment with a " and a (', ""),
        ("A module.", "A module\n\nwith more lines.\n"),
        ('"""An attribute."""\n', ""),
        ("class Error", "# New.\n\nclass Error"),
        ("The whole body.", "Else."),
        ("\n", "\r\n"),
    ],
)
def test_rewording_changes_nothing(old, new):
    assert old in SOURCE
    assert without_documentation(SOURCE.replace(old, new)) == without_documentation(SOURCE)


@pytest.mark.parametrize("strip", [without_comments, without_documentation])
@pytest.mark.parametrize("broken", ["def f(:\n", "x = 1)\ny = 2\n", "x = 'open\n"])
def test_a_syntax_error_is_kept(strip, broken):
    assert broken.strip() in strip(broken)
