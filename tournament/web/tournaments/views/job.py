"""The page of one job, with its three matches, GIF, faults and debug logs."""

from __future__ import annotations

import json
from collections.abc import Sequence
from copy import copy
from dataclasses import dataclass
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_safe

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.match.log import log_for_display
from tournament.core.files import store
from tournament.core.sanitize import plain_document
from tournament.domain.permissions import Resource, allowed
from tournament.domain.tournaments.labels import end_label, fault_label, format_duration
from tournament.domain.tournaments.models import Entry, Job, Match, Ruling
from tournament.domain.tournaments.states import JobWinner, TournamentState
from tournament.results.replays.gif_rendering import get_or_queue_gif, render_now
from tournament.results.replays.models import Gif
from tournament.results.standings.knockout import Knockout
from tournament.results.timeout_locations import log_with_location, timeout_location
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import current_access
from tournament.web.common.time_plot import TimePlot, TimeUse, time_plot
from tournament.web.common.tournament_lookups import get_job
from tournament.web.disputes.forms import RulingForm
from tournament.web.tournaments.scoring_notes import private_reasons, scoring_note
from tournament.web.volunteers.queries.job_hosts import (
    HostDescription,
    Visitor,
    describe_hosts,
    job_attempts,
)


@dataclass(frozen=True)
class MatchCard:
    match: Match
    red: Entry
    blue: Entry
    end: str
    faults: list[str]
    is_representative: bool
    debug_url: str


@dataclass(frozen=True)
class TeamLogs:
    """One team's debug logs from a job's three matches. Only the team and the staff see them."""

    entry: Entry
    side: str
    matches: list[dict[str, Any]]
    missing: bool = False

    @property
    def has_plots(self) -> bool:
        return any(match["plot"] for match in self.matches)


@dataclass(frozen=True)
class PreviousResult:
    """The result that a job had before it was requeued, and the hosts that computed it."""

    verdict: str
    players: list[HostDescription]


@require_safe
@requires(Resource.STANDINGS)
def job(request: HttpRequest, pk: int, template: str = "tournaments/job.html") -> HttpResponse:
    return render(request, template, _context(request, get_job(request, pk)))


@require_safe
@requires(Resource.GIF)
def gif_fragment(request: HttpRequest, pk: int) -> HttpResponse:
    """Render the GIF of one of a job's matches as a fragment, or 404 if there is none."""
    found = get_job(request, pk)
    gif = Gif.objects.filter(match__job=found).exclude(sha256="").first()
    if gif is None:
        raise Http404("This pairing has no GIF.")
    context = {**_gif_context(found, gif), "caption": "", "eager": True}
    return render(request, "components/match_gif.html", context)


def _context(request: HttpRequest, job: Job) -> dict[str, Any]:
    filmed = next((m for m in job.matches.all() if m.number == job.representative), None)
    gif = get_or_queue_gif(match=filmed) if filmed and not job.pruned_after_days else None
    if gif is not None:
        render_now(gif=gif)
    first, second = job.first.team.name, job.second.team.name
    may_manage = may(request, Resource.MANAGE)
    sees_names = may(request, Resource.STAFF) or not current_access(request).course.hides_names
    visitor = Visitor(request.user.pk, may_manage, sees_names)
    logs, own_team = _logs(request, job), current_access(request).team
    own = next((one.matches for one in logs if one.entry.team_id == own_team), [])
    debug_urls = {log["number"]: log["debug_url"] for log in own}
    is_closed = job.is_superseded or job.tournament.state == TournamentState.CANCELLED
    may_correct = may_manage and job.is_final and not is_closed
    return {
        "job": job,
        "tournament": job.tournament,
        "title": f"{first} vs {second}",
        "verdict": verdict_of(job),
        "scoring_note": scoring_note(job),
        "scoring_reasons": [
            reason
            for team, reason in private_reasons(job)
            if allowed(request.user, Resource.LOGS, team)
        ],
        "matches_won": f"{job.first_wins}\N{EN DASH}{job.second_wins}",
        "matches_drawn": _draws_text(job),
        "score_words": f"total score for {first}",
        "played_in": format_duration(job.seconds or 0.0),
        "cards": [
            match_card(job, one, debug_urls.get(one.number, "")) for one in job.matches.all()
        ],
        "gif": gif,
        "film": _gif_context(job, gif) if gif is not None and store.has(gif.sha256) else None,
        "filmed": filmed,
        "replay_is_here": filmed is not None and store.has(filmed.replay_sha256),
        "rulings": [(one, RulingForm(match=one)) for one in job.matches.all() if may_manage],
        "is_live": not job.is_final or (gif is not None and not gif.is_over),
        "logs": logs,
        "where": job_attempts(job, visitor),
        "before": _previous_result(job, visitor) if may_manage else None,
        "may_manage": may_manage,
        "may_correct": may_correct,
        "effects": _annulment_effects(job) if may_correct and job.tournament.is_knockout else None,
    }


def _annulment_effects(job: Job) -> list[str]:
    """Preview how annulling the job, or restoring it if it is annulled, changes the bracket."""
    changed = copy(job)
    changed.annulled = "" if job.annulled else "preview"
    return Knockout.of(job.tournament.in_full()).effects_of(changed)


def _previous_result(job: Job, viewer: Visitor) -> PreviousResult | None:
    if job.former is None:
        return None
    previous = job.former
    verdict = _verdict(job, previous["outcome"], previous["wins"], previous["score"])
    return PreviousResult(
        verdict, describe_hosts(previous["hosts"], viewer) if previous["hosts"] else []
    )


def _gif_context(job: Job, gif: Gif) -> dict[str, str]:
    number = job.representative
    pair = f"{job.first.team.name} vs {job.second.team.name}"
    return {
        "gif_url": reverse("replays:gif", args=[gif.sha256]),
        "still_url": reverse("replays:still", args=[gif.still_sha256]),
        "alt": f"Animation of match {number}, {pair}",
        "caption": f"Match {number} is shown because it best reflects the overall result.",
    }


def _draws_text(job: Job) -> str:
    """Account for the matches that neither team won, or return "" if there are none."""
    rest = MATCHES_PER_JOB - job.first_wins - job.second_wins
    are_draws = all(
        one.ruling != Ruling.ANNULLED and (one.ruling or one.end != "void")
        for one in job.matches.all()
    )
    return f"{rest} {'drawn' if are_draws else 'without a winner'}" if rest else ""


def match_card(job: Job, match: Match, debug_url: str = "") -> MatchCard:
    match.job = job
    faults = [
        _describe_fault(match, fault.side, fault.move, fault.kind) for fault in match.faults.all()
    ]
    shown = match.number == job.representative
    return MatchCard(match, match.red, match.blue, end_label(match.end), faults, shown, debug_url)


def _describe_fault(match: Match, side: str, move: int, kind: str) -> str:
    entry = match.red if side == "red" else match.blue
    when = f" at move {move}" if move else " before the first move"
    return f"{entry.team.name} {fault_label(kind)}{when}"


def verdict_of(job: Job) -> str:
    return _verdict(job, job.outcome, (job.first_wins, job.second_wins), job.score)


def _verdict(job: Job, outcome: str, wins: Sequence[int], score: int) -> str:
    """Describe a job's outcome in one sentence, or return an empty string if there is no outcome.

    `wins` and `score` are given from the first team's point of view.
    """
    first, second = job.first.team.name, job.second.team.name
    if outcome == JobWinner.DRAW:
        return f"{first} and {second} drew {wins[0]}\N{EN DASH}{wins[1]}."
    if outcome == JobWinner.VOID:
        return "Neither team's code could be loaded, so the pairing is void and earns no points."
    if not outcome:
        return ""
    if outcome == JobWinner.FIRST:
        return f"{first} beat {second} {wins[0]}\N{EN DASH}{wins[1]} (total score {score:+})."
    return f"{second} beat {first} {wins[1]}\N{EN DASH}{wins[0]} (total score {-score:+})."


def _logs(request: HttpRequest, job: Job) -> list[TeamLogs]:
    """Return the debug logs that the visitor may read, each with plots of its time usage."""
    pairs = [(job.first, "first", job.first_logs), (job.second, "second", job.second_logs)]
    readable = [
        pair for pair in pairs if pair[2] and allowed(request.user, Resource.LOGS, pair[0].team)
    ]
    replays = [_replay(match) for match in job.matches.all()] if readable else []
    shown = job.representative or 1
    return [_read_logs(entry, side, sha256, replays, shown) for entry, side, sha256 in readable]


def _read_logs(
    entry: Entry, side: str, sha256: str, replays: list[tuple[Match, dict[str, Any]]], shown: int
) -> TeamLogs:
    """Load one team's debug logs. `shown` is the number of the match whose log starts expanded."""
    try:
        stored = json.loads(store.get(sha256))
    except store.Missing:
        return TeamLogs(entry, side, [], missing=True)
    timeouts = [timeout_location(match.faults.all(), entry) for match, _ in replays]
    logs = plain_document(
        [log_for_display(log) for log in map(log_with_location, stored, timeouts)]
    )
    matches = [
        {
            **log,
            "plot": _plot(replay, _colour(match, side)),
            "number": match.number,
            "label": str(match.number),
            "is_shown": match.number == shown,
            "debug_url": _debug_url(match, side) if replay else "",
        }
        for log, (match, replay) in zip(logs, replays, strict=False)
    ]
    return TeamLogs(entry, side, matches)


def _replay(match: Match) -> tuple[Match, dict[str, Any]]:
    try:
        return match, json.loads(store.get(match.replay_sha256))
    except store.Missing:
        return match, {}


def _colour(match: Match, side: str) -> str:
    """Return the colour that the "first" or "second" team played in a match."""
    return "red" if match.red_is_first == (side == "first") else "blue"


def _debug_url(match: Match, side: str) -> str:
    return reverse("replays:debug", args=[match.pk, _colour(match, side)])


def _plot(replay: dict[str, Any], colour: str) -> TimePlot | None:
    if "evidence" not in replay:
        return None
    return time_plot(TimeUse.of_match(replay["evidence"], replay["starter"], colour))
