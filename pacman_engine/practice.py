"""Practice matches, in which students try out their team.

A match can send live updates while it runs. Its result includes warnings about problems such as
slow moves.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from time import monotonic
from typing import TYPE_CHECKING, Any

from pacman_engine.check_times import slow_moves_warning, summarise_times, time_limit_warnings
from pacman_engine.faults import Side
from pacman_engine.fuel import METERED_BACKEND
from pacman_engine.job_random import JobRandom
from pacman_engine.layout import Layout
from pacman_engine.playback import build_debug_log, build_playback
from pacman_engine.referee import Contestant, MatchRecord, MatchSpec, play_match
from pacman_engine.rerun import with_evidence
from pacman_engine.rules import Rules
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.diagnosis.missing_modules import unused_imports_note
from pacman_engine.teams.helper_teams import RecordingOpener
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.written_files import warn_about_written_files
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.trial_text import idle_warnings
from pacman_engine.versions import version_of

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

LENGTH = 1200
OWN_NAME = "Your team"
_LIMITS = TimeLimits()
_MIN_UPDATE_INTERVAL = 0.3  # minimum seconds between two live updates
_MAX_UPDATE_FRACTION = 0.05  # maximum fraction of the time spent on live updates
_IN_PROGRESS = {
    "decided": None,
    "end": {"score": 0, "winner": "", "headline": ("", "Still playing"), "reason": ("", "")},
}
Document = dict[str, Any]


def practise(
    match: Mapping[str, Any],
    team: TeamArchive,
    opponent: TeamArchive | None,
    image: Image,
    show: Callable[[Document], None],
) -> Document:
    """Play a practice match with live updates, and return its playback, logs and warnings.

    The `play` command produces the same match from the same seed. If the `opponent` argument is
    None, the team plays against itself. `match` has the keys `board` (the layout's name), `layout`
    (its text), `seed`, `side` (the team's colour) and `opponent` (a display name).

    During the match, `show` is called with dicts that have the keys `film` (the playback document),
    `notes` (debug logs by side) and `replay`. The returned dict has those three keys, plus `fault`
    (the error by which the team forfeited, if any) and `warnings`.
    """
    side, messages = Side(match["side"]), list(team.notes)
    own = [side] if opponent else list(Side)
    archives = [team if one is side else opponent or team for one in Side]
    watched = RecordingOpener(
        warn_about_written_files(opener(METERED_BACKEND, team, image), team, messages.append)
    )
    other = Contestant(match["opponent"], opener(METERED_BACKEND, opponent or team, image), {})
    red, blue = (Contestant(OWN_NAME, watched, {}) if one is side else other for one in Side)

    def snapshot(record: MatchRecord) -> Document:
        replay = with_evidence(record, archives, image, _LIMITS)
        notes = {str(one): build_debug_log(replay, one, record.logs[one]) for one in own}
        return {"film": build_playback(replay), "notes": notes, "replay": replay}

    due = 0.0

    def follow(so_far: Callable[[], MatchRecord]) -> None:
        nonlocal due
        if (began := monotonic()) >= due:
            part = snapshot(so_far())
            show({**part, "film": {**part["film"], **_IN_PROGRESS}})
            due = began + max(_MIN_UPDATE_INTERVAL, (monotonic() - began) / _MAX_UPDATE_FRACTION)

    record = play_match(spec_of(match, image), red, blue, limits=_LIMITS, follow=follow)
    slow = [move["move"] for move in record.logs[side]["warnings"]]
    messages += [
        unused_imports_note(watched.account.tolerated),
        *time_limit_warnings(summarise_times(watched.account, _LIMITS, LENGTH), _LIMITS),
        slow_moves_warning(slow, "practice", _LIMITS) if slow else "",
        *idle_warnings(record.replay, side),
    ]
    fault = readable_fault(next(filter(None, (record.logs[one]["fault"] for one in own)), None))
    return {**snapshot(record), "fault": fault, "warnings": list(filter(None, messages))}


def play_without_updates(
    match: Mapping[str, Any], team: TeamArchive, opponent: TeamArchive, image: Image
) -> MatchRecord:
    """Play a practice match without live updates and return its record.

    `match` has the same keys as for `practise`, and optionally the team's `name` and the time
    `limits`.
    """
    own = Contestant(match.get("name", OWN_NAME), opener(METERED_BACKEND, team, image), {})
    other = Contestant(
        match.get("opponent", "Opponent"), opener(METERED_BACKEND, opponent, image), {}
    )
    red, blue = (own, other) if match["side"] == Side.RED else (other, own)
    limits = TimeLimits.parse(match.get("limits", {}))
    return play_match(spec_of(match, image), red, blue, limits=limits)


def spec_of(match: Mapping[str, Any], image: Image | None) -> MatchSpec:
    """Return the `MatchSpec` for a standalone match, such as a practice match.

    `match` must have the keys `board` (the layout's name), `layout` (its text) and `seed`. It may
    also have `rules` (the rule set's name) and `length` (the maximum number of moves).
    """
    return MatchSpec(
        layout=Layout.stored(match["layout"], match["board"]),
        rules=Rules.named(match.get("rules", "modern")),
        seed=match["seed"],
        starter=JobRandom(match["seed"], "play", "play").starter(1),
        length=match.get("length", LENGTH),
        engine_version=version_of(image),
    )
