"""Trial documents with scripted results."""

from __future__ import annotations

from itertools import cycle

from pacman_engine.trials.plan import new_trial, next_match, with_result
from pacman_engine.trials.schedule import planned_match

RESULTS = {
    "W": {"score": 5},
    "D": {"score": 0},
    "L": {"score": -5},
    "s": {"score": 0, "end": "stopped", "seconds": 60.0},
    "?": {"score": None, "end": "given up"},
}


def ended(match, letter):
    return {**match, "state": "played", "end": "length", "moves": 1200, **RESULTS[letter]}


def trial_after(results, trial=None):
    """Return a trial whose matches ended as the letters of `results` say. Spaces are ignored."""
    trial = trial or new_trial()
    for letter in results.replace(" ", ""):
        trial = with_result(trial, ended(next_match(trial), letter))
    return trial


def finished_trial(scripts, trial=None):
    """Return a finished trial. Each word of `scripts` is repeated for the matches against one
    opponent, weakest first. The team loses to all further opponents.
    """
    trial = trial or new_trial()
    words = dict(zip((one["opponent"] for one in trial["ladder"]), scripts.split(), strict=False))
    letters = {opponent: cycle(word) for opponent, word in words.items()}
    while match := next_match(trial):
        trial = with_result(trial, ended(match, next(letters.get(match["opponent"], iter("L")))))
    return trial


def earlier_trial(scripts, *, is_over=True):
    """Return a trial of release 0.18.0, with one word of `scripts` for each opponent's matches."""
    trial = {key: value for key, value in new_trial().items() if key != "beaten"}
    words = scripts.split()
    matches = [
        ended(planned_match(trial, step, index), letter)
        for step, word in enumerate(words)
        for index, letter in enumerate(word)
    ]
    beats = sum(word.count("W") > word.count("L") for word in words)
    level = {"beats": beats, "opponents": 8, "next_opponent": trial["ladder"][beats]["label"]}
    return {
        **trial,
        "matches": matches + ([] if is_over else [planned_match(trial, len(words), 0)]),
        "level": {**level, "is_final": is_over, "is_minimum": False},
    }


def released_trial():
    """Return the four waiting matches that releases without a ladder stored."""
    blank = {key: value for key, value in next_match(new_trial()).items() if key != "label"}
    plan = [
        ("baseline", "citadel", "red"),
        ("baseline", "glowworm", "blue"),
        ("self", "citadel", "red"),
        ("self", "glowworm", "red"),
    ]
    matches = [
        {**blank, "opponent": opponent, "board": board, "side": side, "seed": str(number)}
        for number, (opponent, board, side) in enumerate(plan, 1)
    ]
    return {"format": "pacman-trial/1", "matches": matches}
