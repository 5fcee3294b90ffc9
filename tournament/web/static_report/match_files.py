"""The public report's replays, GIFs and viewer data, whose file names depend only on content.

The report has one viewer page. It loads a script with the three matches of a pairing, because a
page that was opened from disk cannot fetch JSON.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial
from typing import Any, NamedTuple

from pacman_engine.match.playback import Playback, as_json, build_playback
from tournament.core.files import store
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.labels import end_label
from tournament.domain.tournaments.models import Match
from tournament.results.replays.labels import Labels, labelled_file, labelled_replay, labels_of
from tournament.results.replays.pairing_gif import ruling_note
from tournament.web.static_report.contents import Contents, Pairing, file_stem, load_gifs
from tournament.web.static_report.folder import Files, OutputFile, key_of
from tournament.web.static_report.team_results import pairing_note
from tournament.web.tournaments.views.job import verdict_of

VIEWER_PAGE = "match.html"


class PairingGif(NamedTuple):
    """The URLs of a pairing's GIF and of its still. `note` gives any ruling that contradicts it."""

    url: str = ""
    still_url: str = ""
    note: str = ""


@dataclass
class MatchFiles:
    """The files for a tournament's matches, and their URLs relative to the report's folder.

    `watch`, `replay` and `script` are keyed by match ID, and lack matches whose replay is missing
    from the store. `gif` is keyed by job ID.
    """

    files: Files = field(default_factory=dict)
    watch: dict[int, str] = field(default_factory=dict)
    replay: dict[int, str] = field(default_factory=dict)
    script: dict[int, str] = field(default_factory=dict)
    gif: dict[int, PairingGif] = field(default_factory=dict)

    def add_stored(self, folder: str, sha256: str, suffix: str) -> str:
        """Add a file from the store, and return its path in the report."""
        path = f"{folder}/{sha256[:20]}.{suffix}"
        self.files[path] = OutputFile(sha256[:20], partial(store.get, sha256))
        return path

    def add_replay(self, match: Match) -> str:
        """Add a match's replay with the teams' current names, and return its path."""
        inputs = match.replay_sha256, labels_of(match)
        path = f"replays/{match.replay_sha256[:20]}.json"
        self.files[path] = OutputFile(key_of(*inputs), partial(labelled_file, *inputs))
        return path

    def pairing_url(self, pairing: Pairing) -> str:
        """Return the URL of the match that best reflects a pairing's result, or "" if none."""
        shown = (one for one in pairing.matches if one.number == pairing.job.representative)
        return next((self.watch.get(one.pk, "") for one in shown), "")


def team_page(team: Team) -> str:
    return f"teams/{file_stem(team)}.html"


def match_files(contents: Contents) -> MatchFiles:
    found = MatchFiles()
    for job, (gif, still) in load_gifs(contents).items():
        pairing = contents.pairings[job]
        found.gif[job] = PairingGif(
            found.add_stored("gifs", gif, "gif"),
            found.add_stored("gifs", still, "png"),
            ruling_note(pairing.job, pairing.matches),
        )
    for pairing in contents.pairings.values():
        if matches := [one for one in pairing.matches if store.has(one.replay_sha256)]:
            _add_pairing(found, pairing, matches)
    return found


def _add_pairing(found: MatchFiles, pairing: Pairing, matches: list[Match]) -> None:
    job, digests = pairing.job, [one.replay_sha256 for one in matches]
    teams = job.first.team, job.second.team
    name = key_of([team.slug for team in teams], job.round, digests)
    path = f"pairings/{name}.js"
    for match in matches:
        found.script[match.pk] = path
        found.replay[match.pk] = found.add_replay(match)
        found.watch[match.pk] = f"{VIEWER_PAGE}?pairing={name}&match={match.number}"
    document = {
        "teams": [{"name": team.name, "url": team_page(team)} for team in teams],
        "verdict": verdict_of(job),
        "note": pairing_note(job),
        "matches": [_describe(match, found.replay[match.pk]) for match in matches],
    }
    script = partial(_script, document, [(one.replay_sha256, labels_of(one)) for one in matches])
    found.files[path] = OutputFile(key_of(document), script)


def _describe(match: Match, replay: str) -> dict[str, Any]:
    return {
        "number": match.number,
        "redIsFirst": match.red_is_first,
        "facts": f"{match.layout_name} · {end_label(match.end)}",
        "ruling": f"Ruling: {match.ruling_words()}." if match.ruling else "",
        "replay": replay,
    }


def _script(document: dict[str, Any], replays: list[tuple[str, Labels]]) -> bytes:
    """Return the script that `static/js/viewer/static-report.js` loads for a pairing."""
    playbacks = [_playback(*one) for one in replays]
    return b"showPairing(%s);\n" % as_json({**document, "playbacks": playbacks})


def _playback(sha256: str, labels: Labels) -> Playback | None:
    try:
        return build_playback(labelled_replay(sha256, labels))
    except ValueError:  # The stored file is damaged, so the viewer reports a missing match.
        return None
