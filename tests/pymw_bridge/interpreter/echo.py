"""A tiny recipe: a guest that gives back what it is told."""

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
    """The recipe, or one with another program."""
    return Recipe(entry="echo_program", sources={"echo_program.py": source.encode()})
