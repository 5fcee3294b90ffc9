"""Practice matches, in which students try out their team.

A match can send live updates while it runs. Its result includes warnings about problems such as
slow moves.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from time import monotonic
from typing import TYPE_CHECKING, Any

from pacman_engine.check.times import slow_moves_warning, summarise_times, time_limit_warnings
from pacman_engine.match.game import DEFAULT_GAME, Game
from pacman_engine.match.playback import build_debug_log, build_playback
from pacman_engine.match.recorded_opponent import (
    RecordedMatch,
    describe_repetition,
    error_status,
    find_divergence,
)
from pacman_engine.match.referee import Contestant, MatchRecord, MatchSpec, play_match
from pacman_engine.match.replay import Replay
from pacman_engine.match.rerun import with_evidence
from pacman_engine.match.timeout_search import TeamTimeouts
from pacman_engine.runtime.versions import METERED_BACKEND, version_of
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.diagnosis.missing_modules import unused_imports_note
from pacman_engine.teams.faults import Side
from pacman_engine.teams.helper_teams import RecordingOpener
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.written_files import warn_about_written_files
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.trials.standalone_match import spec_of
from pacman_engine.trials.text import idle_warnings

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

OWN_NAME = "Your team"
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
    game: Game = DEFAULT_GAME,
) -> Document:
    """Play a practice match with live updates, and return its playback, logs and warnings.

    The `play` command produces the same match from the same seed. If the `opponent` argument is
    None, the team plays against itself. `match` has the keys `board` (the layout's name), `layout`
    (its text), `seed`, `side` (the team's colour) and `opponent` (a display name).

    During the match, `show` is called with dicts that have the keys `film` (the playback document),
    `notes` (debug logs by side) and `replay`. The returned dict has those three keys, plus `fault`
    (the error by which the team forfeited, if any) and `warnings`.
    """
    side = Side(match["side"])
    run = _LiveMatch(team, opponent, side, image, show)
    other = Contestant(match["opponent"], opener(METERED_BACKEND, opponent or team, image), {})
    red, blue = (Contestant(OWN_NAME, run.open_team, {}) if one is side else other for one in Side)
    return run.play(spec_of(match, image, game), red, blue, game.limits)


def practise_against_recording(
    replay: Replay,
    side: Side,
    team: TeamArchive,
    substitute: TeamArchive,
    image: Image,
    show: Callable[[Document], None],
    library: Library | None = None,
) -> Document:
    """Like `practise`, but play `team` on `side` against the opponent's moves in `replay`.

    The updates and the result also have the key `divergence`, which is None or the list of a
    `Divergence`'s fields. The result's `repetition` is a sentence that compares the two matches,
    and its `error_status` is an `ErrorStatus`.
    """

    def compared(update: Document) -> Document:
        return {**update, "divergence": find_divergence(replay, update["replay"], side)}

    run = _LiveMatch(team, substitute, side, image, lambda update: show(compared(update)))
    open_substitute = opener(METERED_BACKEND, substitute, image)
    match = RecordedMatch(replay, side, run.open_team, open_substitute, version_of(image), library)
    played = compared(run.play(match.spec, match.red, match.blue, match.limits))
    return {
        **played,
        "repetition": describe_repetition(replay, played["replay"], side),
        "error_status": error_status(replay, played["replay"], side),
    }


class _LiveMatch:
    """A practice match that sends updates to `show` and collects warnings about the student's team.

    The student's team must be started with `open_team`. Without an `opponent`, the team plays both
    sides.
    """

    def __init__(
        self,
        team: TeamArchive,
        opponent: TeamArchive | None,
        side: Side,
        image: Image,
        show: Callable[[Document], None],
    ) -> None:
        self._side, self._image, self._show = side, image, show
        self._own_sides = [side] if opponent else list(Side)
        self._archives = [team if one is side else opponent or team for one in Side]
        self._team = team
        self._messages = list(team.notes)
        self._next_update = 0.0
        self.open_team = RecordingOpener(
            warn_about_written_files(opener(METERED_BACKEND, team, image), self._messages.append)
        )

    def play(
        self, spec: MatchSpec, red: Contestant, blue: Contestant, limits: TimeLimits
    ) -> Document:
        record = play_match(spec, red, blue, limits=limits, follow=partial(self._update, limits))
        for side, contestant in zip(Side, (red, blue), strict=True):
            if side in self._own_sides:
                TeamTimeouts(self._team, self._image, contestant.options, spec.library).update_log(
                    record, side
                )
        account = self.open_team.account
        slow = [move["move"] for move in record.logs[self._side]["warnings"]]
        messages = [
            *self._messages,
            unused_imports_note(account.tolerated),
            *time_limit_warnings(summarise_times(account, limits, spec.length), limits),
            slow_moves_warning(slow, "practice", limits) if slow else "",
            *idle_warnings(record.replay, self._side),
        ]
        faults = (record.logs[one]["fault"] for one in self._own_sides)
        return {
            **self._snapshot(record, limits),
            "fault": readable_fault(next(filter(None, faults), None)),
            "warnings": list(filter(None, messages)),
        }

    def _update(self, limits: TimeLimits, so_far: Callable[[], MatchRecord]) -> None:
        if (began := monotonic()) >= self._next_update:
            part = self._snapshot(so_far(), limits)
            self._show({**part, "film": {**part["film"], **_IN_PROGRESS}})
            pause = (monotonic() - began) / _MAX_UPDATE_FRACTION
            self._next_update = began + max(_MIN_UPDATE_INTERVAL, pause)

    def _snapshot(self, record: MatchRecord, limits: TimeLimits) -> Document:
        replay = with_evidence(record, self._archives, self._image, limits)
        notes = {
            str(one): build_debug_log(replay, one, record.logs[one], shorten=False)
            for one in self._own_sides
        }
        return {"film": build_playback(replay), "notes": notes, "replay": replay}


def play_without_updates(
    match: Mapping[str, Any],
    team: TeamArchive,
    opponent: TeamArchive,
    image: Image,
    game: Game = DEFAULT_GAME,
) -> MatchRecord:
    """Play a practice match without live updates and return its record.

    `match` has the same keys as for `practise`, and optionally the team's `name`.
    """
    own = Contestant(match.get("name", OWN_NAME), opener(METERED_BACKEND, team, image), {})
    other = Contestant(
        match.get("opponent", "Opponent"), opener(METERED_BACKEND, opponent, image), {}
    )
    red, blue = (own, other) if match["side"] == Side.RED else (other, own)
    return play_match(spec_of(match, image, game), red, blue, limits=game.limits)
