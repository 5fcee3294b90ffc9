"""Seeded agents that begin from the starter, and have different code of their own."""

import ast
import random

from pacman_engine.cli.local.new import starter

_VALUES = (
    *("{a}", "{a}.x", "len({a})", "{a}[0]", "min({a}, {b})", "-{a}", "{a}.get({b})", "7"),
    *("({a}, {b})", "[{a} for n in {b}]", "abs({a} - {b})", "{a}[{b}:]", "None"),
)
_OPERATORS = ("+", "-", "*", "//", "<", "==", "and", "or", "in", ">=")
_STATEMENTS = (
    *("{a} = {x}", "{a} += {x}", "{a}.append({x})", "assert {x}", "{a}, {b} = {x}"),
    *("if {x}:\n        return {a}", "for {a} in {x}:\n        {b} -= 1"),
    "while {x}:\n        {a} = {b}",
)


def solution(seed, functions=6):
    """Each function has about 250 tokens."""
    pick = random.Random(seed)

    def filled(templates, **more):
        a, b = pick.sample(("food", "ghost", "path", "score"), 2)
        return pick.choice(templates).format(a=a, b=b, **more)

    def statement():
        value = f"{filled(_VALUES)} {pick.choice(_OPERATORS)} {filled(_VALUES)}"
        return f"    {filled(_STATEMENTS, x=value)}\n"

    own = (
        f"def step{number}(food, ghost, path, score):\n" + "".join(statement() for _ in range(16))
        for number in range(functions)
    )
    return "\n\n".join([starter("classic"), *own])


def disguised_copy(source):
    """Rename the solution's own code, reverse its order and reformat it. It still plays."""
    given = starter("classic")
    tree = ast.parse(source.removeprefix(given))
    for node in ast.walk(tree):
        for field in ("id", "arg", "attr", "name"):
            if getattr(node, field, None):
                setattr(node, field, f"my_{getattr(node, field)}")
    tree.body.reverse()
    return f"{ast.unparse(tree)}\n\n{given}"
