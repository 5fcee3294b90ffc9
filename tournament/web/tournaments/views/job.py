"""The page of one job, with its three matches, GIF, faults and debug logs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.domain.permissions import Resource, allowed, may_read_reason
from tournament.domain.tournaments.labels import format_duration
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.rulings import result_for
from tournament.domain.tournaments.states import JobWinner, TournamentState
from tournament.results.replays.pairing_gif import pairing_gifs, ruling_note
from tournament.web.common.access import may, requires
from tournament.web.common.current_course import current_access
from tournament.web.common.tournament_lookups import get_job
from tournament.web.tournaments.job_corrections import Corrections
from tournament.web.tournaments.job_gif import gif_context, gif_panel
from tournament.web.tournaments.job_logs import readable_logs
from tournament.web.tournaments.job_match_cards import match_cards
from tournament.web.tournaments.job_status import JobStatus
from tournament.web.tournaments.scoring_notes import private_reasons, scoring_note
from tournament.web.volunteers.queries.job_hosts import (
    HostDescription,
    Visitor,
    describe_hosts,
    job_attempts,
)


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
    """Render the GIF of a job's representative match as a fragment, or 404 if there is none."""
    found = get_job(request, pk)
    gif = pairing_gifs().filter(match__job=found).exclude(sha256="").first()
    if gif is None:
        raise Http404("This pairing has no GIF.")
    caption = ruling_note(found, list(found.matches.all()))
    context = {**gif_context(found, gif, caption), "eager": True}
    return render(request, "components/match_gif.html", context)


def _context(request: HttpRequest, job: Job) -> dict[str, Any]:
    first, second = job.first.team.name, job.second.team.name
    may_manage = may(request, Resource.MANAGE)
    panel = gif_panel(job, may_manage=may_manage)
    sees_names = may(request, Resource.STAFF) or not current_access(request).course.hides_names
    shows_reasons = may_read_reason(request.user, job.first.team, job.second.team)
    visitor = Visitor(request.user.pk, may_manage, sees_names)
    logs, own_team = readable_logs(request, job), current_access(request).team
    own = next((one.matches for one in logs if one.entry.team_id == own_team), [])
    cards = match_cards(job, {log.number: log.debug_url for log in own})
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
        "status": JobStatus(job, job_attempts(job, visitor), bool(cards), shows_reasons),
        "shows_reasons": shows_reasons,
        "cards": cards,
        "gif_panel": panel,
        "is_live": not job.is_final or panel.is_pending,
        "logs": logs,
        "before": _previous_result(job, visitor) if may_manage else None,
        "may_manage": may_manage,
        "corrections": Corrections(job, request.GET.get("correct", "")) if may_correct else None,
    }


def _previous_result(job: Job, viewer: Visitor) -> PreviousResult | None:
    if job.former is None:
        return None
    previous = job.former
    verdict = _verdict(job, previous["outcome"], previous["wins"], previous["score"])
    return PreviousResult(
        verdict, describe_hosts(previous["hosts"], viewer) if previous["hosts"] else []
    )


def _draws_text(job: Job) -> str:
    """Return text such as "1 drawn" for the job's matches without a winner, or "" for none."""
    rest = MATCHES_PER_JOB - job.first_wins - job.second_wins
    are_draws = all(result_for(one, job.first).ruled != "void" for one in job.matches.all())
    return f"{rest} {'drawn' if are_draws else 'without a winner'}" if rest else ""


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
