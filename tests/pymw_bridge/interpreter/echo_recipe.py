"""A minimal image recipe for tests, whose guest returns each request reversed."""

from __future__ import annotations

from pymw_bridge.interpreter.recipe import Recipe

SOURCE = """
def prepare(machine):
    pass

def rehearse(machine):
    pass

def answer(request):
    return request[::-1]
"""


def echo(source: str = SOURCE) -> Recipe:
    """Return a recipe with `source` as the guest's program."""
    return Recipe(entry="echo_program", sources={"echo_program.py": source.encode()})
