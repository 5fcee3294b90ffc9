"""The data that the *Play* page needs to run a team's code against a match's recorded moves."""

from __future__ import annotations

from typing import Any

from pacman_engine.match.evidence import library_of
from pacman_engine.match.playback import build_debug_log, build_playback
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.faults import Side
from tournament.domain.courses.models import AnyCourse
from tournament.domain.games.selectors import game_of
from tournament.web.common.match_verification import rerun_blocker
from tournament.web.common.match_viewer import WatchableMatch, load_replay
from tournament.web.play.library_details import library_details


def recorded_match(match: WatchableMatch, side: Side, course: AnyCourse) -> dict[str, Any]:
    """Return the document that `static/js/play/debug-match.js` loads.

    It contains the replay and only this side's log. `image` is the match's runtime image. If the
    browser cannot use that image, `image` is empty and `limitation` gives the reason. `library`
    is the match's library, or the course's current one if the replay has no evidence.
    """
    replay, log = load_replay(match), match.logs[side].read()
    limitation = rerun_blocker(replay)
    library = library_of(replay) if "evidence" in replay else game_of(course).library
    return {
        "replay": replay,
        "film": build_playback(replay),
        "notes": {side: build_debug_log(replay, side, log, shorten=False)},
        "fault": readable_fault(log["fault"]),
        "image": "" if limitation else replay["evidence"]["runtime"]["image"],
        "limitation": limitation,
        "library": library_details(library),
    }
