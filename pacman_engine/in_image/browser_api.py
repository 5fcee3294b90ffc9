"""What a page in a browser asks of the program in an image: to open, play, check, compare, prove.

A question is plain JSON with the name of one of these under ``do``; teams are files of the slot. So
is the answer, and what is told of it on the way. Files that are no team are ``refused``.
"""

from __future__ import annotations

import base64
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from pacman_engine.check import check_in_turn
from pacman_engine.comparison import Comparison, Plan, Result
from pacman_engine.layout import Layout
from pacman_engine.practice import play_unseen, practise
from pacman_engine.replay import foreign_rules, verify
from pacman_engine.rerun import first_difference, foreign_version, play_again
from pacman_engine.runtime import find_image
from pacman_engine.teams.upload.archive import ArchiveError, TeamArchive, read_upload
from pacman_engine.teams.upload.canonical_zip import parse_archive

Document = dict[str, Any]
_AT_A_TIME = 10  # pairs; the page asks again, with fresh memory
_NO_CODEC = "A source file uses an encoding that this page cannot read. Save the file as UTF-8."


@dataclass(frozen=True)
class Slot:
    """Where files come from, and who hears how it gets on."""

    read: Callable[[str], bytes]
    tell: Callable[[Document], None]
    progress: Callable[[float], None]


def answer(question: Document, slot: Slot) -> Document:
    """Do what is asked. Raises `HostFault` when this machine cannot."""
    try:
        return _ANSWERS[question["do"]](question, slot)
    except ArchiveError as error:
        return {"refused": error.sentence, "choices": error.choices}


def _team(question: Document, slot: Slot, file: str = "upload") -> TeamArchive:
    """A file, read as the site would."""
    name, main = question["name"], question["main"]
    try:
        return read_upload(slot.read(file), name, main=main)
    except LookupError as error:
        raise ArchiveError("source_encoding", _NO_CODEC) from error


def _open(question: Document, slot: Slot) -> Document:
    team = _team(question, slot)
    files = [[name, base64.b64encode(data).decode()] for name, data in sorted(team.files.items())]
    return {"files": files, "main": team.main, "warnings": team.notes}


def _play(question: Document, slot: Slot) -> Document:
    stored = slot.read("opponent")
    team, opponent = _team(question, slot), parse_archive(stored) if stored else None
    return practise(question["match"], team, opponent, find_image(question["image"]), slot.tell)


def _check(question: Document, slot: Slot) -> Document:
    return check_in_turn(
        _team(question, slot),
        baseline=parse_archive(slot.read("opponent")),
        image=find_image(question["image"]),
        layouts=[Layout.stored(text, name) for name, text in question["layouts"]],
        on_step=slot.tell,
    )


def _compare(question: Document, slot: Slot) -> Document:
    """Goes on from the ``pairs`` that were played with a few more, and tells each.

    ``versions`` are the files ``old`` and ``new``; the ``opponents`` are files by their numbers.
    """
    plan = Plan(question["opponents"], len(question["layouts"]), question["seed"])
    before = ((Result(*old), Result(*new)) for old, new in question["pairs"])
    comparison = Comparison(plan, question["names"], before)
    files = zip(question["versions"], ("old", "new"), strict=True)
    teams = [_team(version, slot, file) for version, file in files]
    image, until = find_image(question["image"]), len(comparison.pairs) + _AT_A_TIME
    found = {**comparison.document(), "pairs": comparison.pairs}
    while not comparison.is_over and len(comparison.pairs) < until:
        slot.tell(found)
        setup = plan[len(comparison.pairs)]
        board, layout = question["layouts"][setup.board]
        match = {"board": board, "layout": layout, "side": setup.side, "seed": setup.seed}
        match |= question["conditions"]
        opponent = parse_archive(slot.read(f"opponent-{setup.opponent}"))
        old, new = (play_unseen(match, team, opponent, image).replay for team in teams)
        comparison.add((Result.of(old, setup.side), Result.of(new, setup.side)))
        found = {**comparison.document(), "pairs": comparison.pairs}
    return found


def _prove(question: Document, slot: Slot) -> Document:
    """The first ``difference`` from a replay, if any; with ``agents`` it is played by them."""
    replay = question["replay"]
    if foreign := foreign_version(replay) if question["agents"] else foreign_rules(replay):
        return {"refused": foreign}
    if problems := verify(replay):
        return {"difference": problems[0]}
    if not question["agents"]:
        return {"difference": None}
    teams = [parse_archive(slot.read(side)) for side in ("red", "blue")]
    if [team.sha256 for team in teams] != replay["evidence"]["archives"]:
        return {
            "difference": (
                "The code downloaded from the site does not match the code that played this match."
            )
        }
    image = find_image(replay["evidence"]["runtime"]["image"])
    played = play_again(replay, teams, image, progress=slot.progress)
    return {"difference": first_difference(replay, played)}


_ANSWERS = {"open": _open, "play": _play, "check": _check, "compare": _compare, "prove": _prove}
