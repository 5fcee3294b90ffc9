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
from pacman_engine.match.recorded_opponent import describe_repetition, error_status, find_divergence
from pacman_engine.match.referee import MatchRecord
from pacman_engine.match.replay import Replay
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.diagnosis.missing_modules import unused_imports_note
from pacman_engine.teams.faults import Side
from pacman_engine.teams.helper_teams import RecordingOpener
from pacman_engine.teams.library import Library
from pacman_engine.teams.runners.written_files import warn_about_written_files
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.trials.standalone_match import OWN_NAME, Player, StandaloneMatch
from pacman_engine.trials.text import idle_warnings

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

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
    run = _LiveMatch(team, side, [side] if opponent else list(Side), image, show)
    other = Player(match["opponent"], opponent or team)
    return run.play(StandaloneMatch.new(match, run.player, other, game, image))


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

    run = _LiveMatch(team, side, [side], image, lambda update: show(compared(update)))
    other = Player("", substitute)
    match = StandaloneMatch.against_recording(replay, side, run.player, other, image, library)
    played = compared(run.play(match))
    return {
        **played,
        "repetition": describe_repetition(replay, played["replay"], side),
        "error_status": error_status(replay, played["replay"], side),
    }


class _LiveMatch:
    """A practice match that sends updates to `show` and collects warnings about the student's team.

    The match must use `self.player` for that team. `own_sides` are the sides that run its code.
    """

    def __init__(
        self,
        team: TeamArchive,
        side: Side,
        own_sides: list[Side],
        image: Image,
        show: Callable[[Document], None],
    ) -> None:
        self._side, self._own_sides, self._show = side, own_sides, show
        self._messages = list(team.notes)
        self._next_update = 0.0
        self._open_team = RecordingOpener(
            warn_about_written_files(opener(METERED_BACKEND, team, image), self._messages.append)
        )
        self.player = Player(OWN_NAME, team, open=self._open_team)

    def play(self, match: StandaloneMatch) -> Document:
        record = match.play(follow=partial(self._update, match))
        match.locate_timeouts(record, self._own_sides)
        account, limits = self._open_team.account, match.limits
        slow = [move["move"] for move in record.logs[self._side]["warnings"]]
        messages = [
            *self._messages,
            unused_imports_note(account.tolerated),
            *time_limit_warnings(summarise_times(account, limits, match.spec.length), limits),
            slow_moves_warning(slow, "practice", limits) if slow else "",
            *idle_warnings(record.replay, self._side),
        ]
        faults = (record.logs[one]["fault"] for one in self._own_sides)
        return {
            **self._snapshot(match, record),
            "fault": readable_fault(next(filter(None, faults), None)),
            "warnings": list(filter(None, messages)),
        }

    def _update(self, match: StandaloneMatch, so_far: Callable[[], MatchRecord]) -> None:
        if (began := monotonic()) >= self._next_update:
            part = self._snapshot(match, so_far())
            self._show({**part, "film": {**part["film"], **_IN_PROGRESS}})
            pause = (monotonic() - began) / _MAX_UPDATE_FRACTION
            self._next_update = began + max(_MIN_UPDATE_INTERVAL, pause)

    def _snapshot(self, match: StandaloneMatch, record: MatchRecord) -> Document:
        replay = match.replay(record)
        notes = {
            str(one): build_debug_log(replay, one, record.logs[one], shorten=False)
            for one in self._own_sides
        }
        return {"film": build_playback(replay), "notes": notes, "replay": replay}


def plain_match(
    match: Mapping[str, Any],
    team: TeamArchive,
    opponent: TeamArchive,
    image: Image,
    game: Game = DEFAULT_GAME,
) -> StandaloneMatch:
    """Return a practice match that has no live updates and no warnings.

    `match` has the same keys as for `practise`, and optionally the team's `name`.
    """
    own = Player(match.get("name", OWN_NAME), team)
    other = Player(match.get("opponent", "Opponent"), opponent)
    return StandaloneMatch.new(match, own, other, game, image)
