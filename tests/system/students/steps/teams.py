"""The code that the student, and the course's staff, have written."""

from __future__ import annotations

from textwrap import indent

LIBRARY = {
    "coursekit.py": "def last(actions):\n    return sorted(actions)[-1]\n",
    "maps/__init__.py": "",
    "maps/sizes.py": "SMALL = 28\n",
}
_TEAM = """\
# Zoë's team 👻
{top}
from captureAgents import CaptureAgent


def createTeam(firstIndex, secondIndex, isRed, **options):
    return [Agent(firstIndex), Agent(secondIndex)]


class Agent(CaptureAgent):
    def chooseAction(self, gameState):
        actions = gameState.getLegalActions(self.index)
{move}
        return actions[0]
"""
RECURSION = """
import functools, sys
sys.setrecursionlimit(1_000_000)
depth = 0

def descend(_):
    global depth
    depth += 1
    return sorted([0], key=functools.partial(descend))
"""


def team(move: str = "", top: str = "") -> str:
    return _TEAM.format(top=top, move=indent(move, " " * 8))


COURSE_TEAM = team(
    top=f"import coursekit\nfrom maps.sizes import SMALL\n{RECURSION}",
    move="""\
if not depth:  # The fuel of this move shows how deep the stack is.
    try:
        descend(0)
    except RecursionError:
        pass
gameState.getLegalActions(self.getOpponents(gameState)[0])  # needs the course's full sight
if len(self.observationHistory) == SMALL:  # later than the check looks
    raise ValueError("fix me")
actions = [coursekit.last(actions)]""",
)


TEXT_FILES = {
    f"{encoding}.txt": "Zoë\r\n".encode(encoding)
    for encoding in ("utf-8", "utf-8-sig", "utf-16", "cp1252")
}
USES_TEXT_FILES = r"""
import gzip, io, os, pathlib, sys
LINE, WRITTEN, new = "Zo\xeb\n", b"Zo\xc3\xab\n", pathlib.Path("new.txt")
for name in ("utf-8.txt", "utf-8-sig.txt", "utf-16.txt", "cp1252.txt"):
    with open(name) as file:
        assert file.read() == LINE, name
for opened in (
    open("utf-8.txt", "r+"),
    open("utf-8.txt", errors="replace"),
    os.fdopen(os.open("utf-8.txt", os.O_RDONLY)),
    io.TextIOWrapper(open("utf-8.txt", "rb")),
    pathlib.Path("utf-8.txt").open(),
):
    with opened as file:
        assert file.read() == LINE and isinstance(file, io.TextIOWrapper), file
assert pathlib.Path("utf-8-sig.txt").read_text() == "\ufeff" + LINE
with open("utf-8.txt", encoding="latin-1", newline="") as file:
    assert file.read() == "Zo\xc3\xab\r\n"
new.write_text(LINE)
with open(new, "a") as file:
    file.write(LINE)
assert new.read_bytes() == 2 * WRITTEN
with gzip.open(new, "wt") as file:
    file.write(LINE)
assert gzip.decompress(new.read_bytes()) == WRITTEN
new.unlink()
"""
"""Code that fails unless text files behave as in the sandbox. It needs `TEXT_FILES`."""
