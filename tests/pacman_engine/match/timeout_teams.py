"""Teams that time out at the line that is marked with `# here`."""

from __future__ import annotations

from textwrap import dedent, indent

from pacman_engine.teams.upload.archive import TeamArchive

_SOURCE = """\
import itertools, random, time
from captureAgents import CaptureAgent
def helper(n=200):
    total = 0
    for i in range(n):
        total += i
    return total
def createTeam(first, second, isRed, **options):
{create}
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def registerInitialState(self, state):
        CaptureAgent.registerInitialState(self, state)
        self.moves = 0
{start}
    def chooseAction(self, state):
        self.moves += 1
        if self.moves >= {move}:
            self.chooseTarget(state)
        return random.choice(state.getLegalActions(self.index))
    def chooseTarget(self, state):
        pass
{act}
    def final(self, state):
        pass
{final}
{load}
"""
_INDENTS = {"load": 0, "create": 4, "start": 8, "act": 8, "final": 8}
LOOP = "while True:  # here\n    helper()"


def team(move=3, **parts):
    """Return a team with extra code for some of `load`, `create`, `start`, `act` and `final`.

    The code for `act` runs in `chooseTarget`, from each agent's move number `move` on.
    """
    code = {name: indent(dedent(parts.get(name, "")), " " * n) for name, n in _INDENTS.items()}
    return TeamArchive({"myTeam.py": _SOURCE.format(move=move, **code).encode()}, "myTeam.py")


def marked_line(archive):
    lines = archive.files["myTeam.py"].decode().splitlines()
    return next(number for number, line in enumerate(lines, 1) if line.endswith("# here"))


def assert_names_line(fault, archive):
    line = marked_line(archive)
    assert fault["traceback"], fault["message"]
    assert (fault["traceback"][-1]["file"], fault["traceback"][-1]["line"]) == ("myTeam.py", line)
    assert fault["traceback"][-1]["code"].endswith("# here")
    assert f"line {line}" in fault["message"]
