"""Seeded classes whose teams extend a made-up sample team or course starter on their own."""

import ast
import random

from pacman_engine.cli.local.new import starter
from tests.made_up_solutions import disguised_copy, solution

SAMPLE_TEAM, COURSE_STARTER = solution("sample team", 3), solution("course starter", 2)
SEARCH = """
def search(start, goal, neighbours):
    queue, seen = [(start, [])], {start}
    while queue:
        cell, path = queue.pop(0)
        if cell == goal:
            return path
        for step, after in neighbours(cell):
            if after not in seen:
                seen.add(after)
                queue.append((after, path + [step]))
"""
"""Commonplace code, which people write alike without copying."""
COPIES = ("renamed", "reordered", "half")


def functions(seed, count=6):
    return solution(seed, count).removeprefix(starter("classic"))


def honest_class(seed, size):
    """Return each team's files.

    Two thirds start from the sample team and the others from the starter, and all delete some of
    its lines. Two thirds upload the sample team too. A third have the same breadth-first search.
    """
    pick, teams = random.Random(f"{seed}-{size}"), []
    for number in range(size):
        base = SAMPLE_TEAM if pick.random() < 2 / 3 else COURSE_STARTER
        own = functions(f"{seed}-{size}-{number}", pick.randint(1, 6))
        files = {"myTeam.py": _edited(base, pick) + own + SEARCH * (pick.random() < 1 / 3)}
        if pick.random() < 2 / 3:
            files["baselineTeam.py"] = SAMPLE_TEAM
        teams.append(files)
    return teams


def _edited(source, pick):
    tree = ast.parse(source.removeprefix(starter("classic")))
    for function in tree.body:
        function.body = [one for one in function.body if pick.random() > 0.05]
    return f"{starter('classic')}\n\n{ast.unparse(tree)}\n"


def author_and_copier(seed, kind, *, in_sample=False):
    """Return the files of two teams. With `in_sample`, both keep the code in `baselineTeam.py`."""
    original = functions(f"original-{seed}")
    tree = ast.parse(original)
    if kind == "renamed":
        copy = disguised_copy(starter("classic") + original).removesuffix(starter("classic"))
    else:
        random.Random(seed).shuffle(tree.body)
        del tree.body[3 if kind == "half" else 6 :]
        copy = ast.unparse(tree) + functions(f"copier-{seed}", 6 - len(tree.body))
    texts = (f"{SAMPLE_TEAM}\n\n{one}\n" for one in (original, copy))
    if in_sample:
        main = "from baselineTeam import createTeam\n"
        return [{"myTeam.py": main, "baselineTeam.py": text} for text in texts]
    return [{"myTeam.py": text} for text in texts]
