"""A minimal build recipe for a test runtime image, whose guest returns each request reversed."""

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
    """Return the recipe for a runtime image whose guest runs the Python code in `source`."""
    return Recipe(entry="echo_program", sources={"echo_program.py": source.encode()})
