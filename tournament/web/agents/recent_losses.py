"""Selection of the latest matches that one of a team's submissions lost on points.

Forfeits are left out, because the page already shows their errors.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import Q
from django.urls import reverse

from pacman_engine.match.replay import End
from pacman_engine.teams.faults import Side
from tournament.classroom.practice.models import PracticeMatch
from tournament.domain.agents.models import Agent
from tournament.web.agents.team_results import PairingResult

MAX_LOSSES = 10


@dataclass(frozen=True)
class Loss:
    submission_id: int
    when: datetime
    replay_sha256: str
    side: Side
    url: str


@dataclass(frozen=True)
class RecentLosses:
    """The losses of one submission, newest first."""

    submission: Agent
    is_active: bool
    losses: Sequence[Loss]


def recent_losses(active: Agent | None, pairings: Sequence[PairingResult]) -> RecentLosses | None:
    """Return the losses of `active`, or if it has none, of the team's submission that lost last.

    Tournament matches are taken only from `pairings`, which must contain only public results.
    """
    if active is None:
        return None
    played = list(_tournament_losses(pairings, active.team_id))
    own = [one for one in played if one.submission_id == active.pk]
    if own := [*own, *_practice_losses(active), *_trial_losses(active)]:
        own.sort(key=lambda one: one.when, reverse=True)
        return RecentLosses(active, True, own[:MAX_LOSSES])
    if not played:
        return None
    earlier = Agent.objects.get(pk=played[0].submission_id)
    losses = [one for one in played if one.submission_id == earlier.pk]
    return RecentLosses(earlier, False, losses[:MAX_LOSSES])


def _tournament_losses(pairings: Sequence[PairingResult], team: int) -> Iterator[Loss]:
    for pairing in pairings:
        job = pairing.job
        submission = job.entry_of(team).agent_id
        for one in pairing.matches if pairing.counts else ():
            match = one.match
            is_on_points = match.end in (End.LENGTH, End.RETURNED) and not match.ruling
            if one.result == "lost" and is_on_points and match.replay_sha256 and job.finished_at:
                url = match.get_absolute_url()
                yield Loss(submission, job.finished_at, match.replay_sha256, Side(one.side), url)


def _practice_losses(submission: Agent) -> Iterator[Loss]:
    plays = Q(practice__agent=submission) | Q(practice__old=submission)
    lost = PracticeMatch.objects.filter(
        plays, practice__team=submission.team_id, score__lt=0, forfeited=False
    )
    stored = lost.exclude(replay_sha256="").select_related("practice__agent", "practice__old")
    # In a comparison, every other match is another submission's.
    for match in stored.order_by("-pk")[: 2 * MAX_LOSSES]:
        practice = match.practice
        player, setup = practice.match_at(match.number - 1)
        if player == submission:
            when = practice.progressed_at or practice.created_at
            yield Loss(player.pk, when, match.replay_sha256, setup.side, match.get_absolute_url())


def _trial_losses(submission: Agent) -> Iterator[Loss]:
    """Yield the losses against the weakest opponents first, because those can be won soonest."""
    trial = getattr(submission, "trial", None)
    report = trial.report if trial else {}
    steps = {one["opponent"]: step for step, one in enumerate(report.get("ladder", []))}
    numbered = enumerate(report.get("matches", []), 1)
    for number, match in sorted(numbered, key=lambda pair: steps.get(pair[1]["opponent"], 0)):
        is_watchable = "replay" in match and match["opponent"] != "self"
        if is_watchable and match["score"] < 0 and not match["fault"]:
            url = reverse("agents:match", args=[submission.pk, number])
            yield Loss(
                submission.pk, submission.uploaded_at, match["replay"], Side(match["side"]), url
            )
