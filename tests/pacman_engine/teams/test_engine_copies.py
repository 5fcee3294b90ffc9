"""Tests for recognising the rules of the engines that students hand in."""

import re
import time

import pytest

from pacman_engine.rules import MODERN, Rules
from pacman_engine.teams.engine_copies.signs import (
    MAX_FILE_BYTES,
    EngineCopy,
    find_engine,
    recognise,
)
from pacman_engine.teams.engine_copies.summary import rules_notice
from pacman_engine.teams.upload.unzip import Member
from tests.pacman_engine.teams.engine_samples import AGENTS, CAPTURE, FULL_SIGHT_AGENTS

NO_HIDING = {"far.configuration = None": "assert far.configuration == None"}
NO_SONAR = {"view.agentDistances =": "view.agentDistances =="}
EXACT = {"[noisyDistance": "[util.manhattanDistance"}
NO_SCORE_AT_HOME = {"state.data.scoreChange += mover.unload()": "pass"}
SCORE_ON_EATING = {"#state.data.scoreChange +=": "state.data.scoreChange -="}
EATEN = NO_SCORE_AT_HOME | SCORE_ON_EATING | {"DEATH = True": "DEATH = False"}
STANDARD, FULL_SIGHT, LEGACY = map(EngineCopy, ("classic", "full-sight", "legacy"))
UNSUPPORTED = EngineCopy(problem="capture.py sets MIN_FOOD to 3 instead of 2")


def loading(body):
    return {"if __name__": f"def loadAgents(isRed, factory):\n  {body}\n\nif __name__"}


def changed(changes, agents=AGENTS):
    text = CAPTURE
    for old, new in changes.items():
        assert old in text
        text = text.replace(old, new)
    return recognise(text.encode(), agents.encode())


def snake_case(text):
    return re.sub(
        r"\b[a-z]+[A-Z]\w*", lambda name: re.sub("([A-Z])", r"_\1", name[0]).lower(), text
    )


@pytest.mark.parametrize(
    "encode",
    [
        str.encode,
        lambda text: snake_case(text).encode("utf-8-sig"),
        lambda text: text.replace("  ", "\t").replace("\n", "\r\n").encode(),
        lambda text: text.replace("\n    ", "\n\t").replace("\n", "\r").encode(),
        lambda text: text.encode("utf-16"),
        lambda text: f"'Müller'\n{text}".encode("latin-1"),
        lambda text: text.replace("SCARED_TIME =", "SCARED_TIME: int = \\\n").encode(),
    ],
)
def test_every_spelling_of_an_engine_is_recognised(encode):
    assert recognise(encode(CAPTURE), encode(AGENTS)) == STANDARD
    assert recognise(encode(CAPTURE), encode(FULL_SIGHT_AGENTS)) == FULL_SIGHT


@pytest.mark.parametrize(
    ("changes", "rules"),
    [
        (NO_HIDING | NO_SONAR, "full-sight"),
        (NO_HIDING | NO_SONAR | {"\nSIGHT_RANGE = 5": "\nCRASH_PENALTY = 100"}, "mini-contest"),
        (NO_HIDING | EXACT, "exact-distances"),
        ({"\nSIGHT_RANGE = 5": "\nSIGHT_RANGE = 128"}, "classic,sight=all"),
        *(
            (EXACT | {"\nSIGHT_RANGE = 5": f"\nSIGHT_RANGE = {huge}"}, "exact-distances")
            for huge in (2**63 - 1, "sys.maxsize", "float('inf')", "2 ** 63 - 1", "1e9")
        ),
        (NO_HIDING | {"= 13": "= 1"}, "exact-distances"),
        ({"= 13": "= 1"}, "classic,distances=exact"),
        (loading("return createTeamFunc(indices[0], indices[1], isRed, **args)"), "classic"),
        (NO_SONAR | {"SONAR_NOISE_RANGE = 13": ""}, "classic,distances=none"),
        (EATEN, "classic,food=eaten"),
        (EATEN | {"if mover.isP": "AgentRules.consume(mover, state)\n    if mover.isP"}, "legacy"),
        (EATEN | {"S = 0": "S = 3", "first = random": "first = 0 # random"}, "points-for-kills"),
    ],
)
def test_the_signs_give_the_options(changes, rules):
    assert changed(changes) == EngineCopy(rules)


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"\nSIGHT_RANGE = 5": "\nSIGHT_RANGE = 127"}, "sets SIGHT_RANGE to 127 instead of 5"),
        ({"= 13": "= 7"}, "SONAR_NOISE_RANGE"),
        ({"MIN_FOOD = 2": "MIN_FOOD = 3"}, "MIN_FOOD"),
        ({"= 40": "= 40\nSCARED_TIME += 40"}, "SCARED_TIME to a plain value"),
        ({"= 0.7": "= .5"}, "COLLISION_TOLERANCE"),
        ({"S = 0": "S = -1"}, "KILL_POINTS"),
        ({"#FLAG": "FLAG"}, "unknown constant FLAG_POINTS"),
        ({"DEATH = True": "DEATH = False"}, "DUMP_FOOD_ON_DEATH"),
        ({"def agentCrash": "def crash"}, "no function agentCrash"),
        (EXACT, "makeObservation"),
        (loading("return createTeamFunc(indices[0], indices[1], indices[2], red)"), "teams of 3"),
        (loading("indices = [2 * n + odd for n in range(3)]; return make(*indices)"), "teams of 3"),
        (SCORE_ON_EATING, "both"),
        (NO_SCORE_AT_HOME, "neither"),
    ],
)
def test_unsupported_rules_have_a_reason(changes, reason):
    problem = changed(changes).problem
    assert problem.startswith("capture.py ")
    assert reason in problem


def test_without_the_second_file_the_view_is_unknown():
    copy = changed({}, agents="")
    fits = [copy.may_play(Rules.named(name)) for name in ("modern", "full-sight", "legacy")]
    assert fits == [True, True, False]


def test_the_engine_beside_the_team_counts_and_other_files_are_no_engines():
    def find(files):
        return find_engine(Member(path, len(text), text.encode) for path, text in files.items())

    files = {"capture.py": "LIMIT = 3\nclass GameState:\n  pass\n"}
    assert find(files) is None
    files |= {"old/capture.py": CAPTURE, "old/captureAgents.py": AGENTS}
    assert find(files) == STANDARD
    files |= {"x/y/capture.py": CAPTURE, "x/y/capture_agents.py": FULL_SIGHT_AGENTS}
    assert find(files | {"x/y/my_team.py": ""}) == FULL_SIGHT


@pytest.mark.parametrize("filler", ["(\n", " ", "A", "'", ".scoreChange = x", "def f():\n "])
def test_large_odd_files_take_little_time(filler):
    began = time.process_time()
    changed({"mover = state": filler * (MAX_FILE_BYTES // 2 // len(filler))})
    assert time.process_time() - began < 2


def test_the_notice_leads_with_the_largest_group():
    notice = rules_notice([LEGACY, *[FULL_SIGHT] * 12, None], MODERN)
    assert notice.finding == "12 of 14 submissions contain an engine with full sight."
    assert notice.suggestion.name == "full-sight"
    assert notice.rest.startswith("Another 1 contains one with food")
    notice = rules_notice([UNSUPPORTED], MODERN)
    assert notice.suggestion is None
    assert notice.finding.endswith(f"not supported: {UNSUPPORTED.problem}.")
    own = rules_notice([EngineCopy("classic,sight=all")], MODERN)
    assert own.suggestion.name == "modern,sight=all"


def test_fitting_engines_get_no_notice_and_an_experiment_gets_no_advice():
    assert rules_notice([STANDARD, None], MODERN) is None
    assert (
        rules_notice([FULL_SIGHT, STANDARD], Rules.named("modern,sight=all,distances=none")) is None
    )
    notice = rules_notice([FULL_SIGHT, STANDARD, STANDARD], MODERN)
    assert notice[1:] == (None, "However, 2 contain one with the rules in use.")
