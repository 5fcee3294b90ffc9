"""Opening a dispute about a match, accepting its outcome, and ruling on a match."""

from __future__ import annotations

from copy import copy
from dataclasses import dataclass

from django.db import transaction

from tournament.core.background import work
from tournament.core.database.locks import lock_rows
from tournament.core.errors import EditConflict, Refusal
from tournament.core.sentences import (
    mention,
    private_reason,
)
from tournament.domain.agents.models import Team
from tournament.domain.files.references import release
from tournament.domain.tournaments import rulings
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import (
    ANNULMENT_FIELDS,
    AutomaticAnnulment,
    Job,
    Match,
    Ruling,
    Tournament,
)
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline import controls
from tournament.results.notices.result_notifications import notify_job_change
from tournament.results.replays.models import Gif
from tournament.results.standings import aggregates, tournament_formats
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.points import RankedTeam

from .models import Contest
from .selectors import disputes_of, open_disputes

MAX_OPEN_DISPUTES = 3


@dataclass(frozen=True)
class Preview:
    """The effect that an instructor's ruling on a match would have.

    `job` is an unsaved copy of the `Job` that contains the match, with the ruling applied.
    `changes` has a (before, after) pair for each row of the standings that would change. A
    knockout has `effects` on its bracket instead.
    """

    job: Job
    changes: list[tuple[RankedTeam, RankedTeam]]
    effects: list[str] | None = None


@transaction.atomic
def open_dispute(*, match: Match, team: Team | None, reason: str, actor: controls.Actor) -> None:
    """Open a dispute, which queues a re-run of the match. The recorded result is not changed.

    `team` is None for an instructor's request. Raises Refusal if:

    - the same team (or, without a team, an instructor) has already requested a re-run
    - the team has too many open disputes
    - the tournament was cancelled, or the match no longer exists
    """
    lock_rows(Tournament.objects.filter(pk=match.job.tournament_id))
    job = _lock_job(match)
    if known := disputes_of(match).filter(team=team).first():
        if work.retry(known):
            return
        raise Refusal("A re-run has already been requested. Its result is shown above the replay.")
    if team is not None:
        _check_quota(team)
    who = mention(team) + " disputed" if team else "Requested a re-run of"
    why = f" {reason}".rstrip()
    message = who + f" match {match.number} of {job.key}."
    message += private_reason(why, team) if team else why
    record(tournament=job.tournament, actor=actor, action=Action.DISPUTE, sentence=message, job=job)
    Contest.objects.create(
        job=job, evidence_digest=match.evidence_digest, team=team, reason=reason, is_open=bool(team)
    )


def accept(*, match: Match, team: Team) -> None:
    """Close the team's dispute, accepting the re-run's outcome. Does nothing before the re-run."""
    disputes_of(match).filter(team=team, state=work.WorkState.DONE).update(is_open=False)


def preview(match: Match, ruling: str) -> Preview:
    """Return the effect of a ruling on the job and the standings, without saving anything."""
    job, tournament = copy(match.job), match.job.tournament.in_full()
    _apply(job, match, ruling)
    if tournament.is_knockout:
        return Preview(job, [], Knockout.of(tournament).effects_of(job))
    entries, before = (
        list(tournament.entries.select_related("team")),
        aggregates.counted_results(tournament),
    )
    this = (job.round, job.first_id, job.second_id, job.extra)
    after = [one for one in before if (one.round, one.first, one.second, one.extra) != this]
    if job.counts:
        after.append(aggregates.job_result(job))
    old = {
        place.key: place for place in tournament_formats.rank_entries(tournament, entries, before)
    }
    both = (
        (old[place.key], place)
        for place in tournament_formats.rank_entries(tournament, entries, after)
    )
    return Preview(job, [(a, b) for a, b in both if (a.rank, a.tally) != (b.rank, b.tally)])


def apply_ruling(
    *, match: Match, ruling: str, reason: str, actor: controls.Actor, replaces: str | None = None
) -> None:
    """Apply an instructor's ruling to a match, close its disputes and notify both teams.

    Raises Refusal if the tournament was cancelled, if the match no longer exists, or if its ruling
    is no longer the one that the caller saw as `replaces`.
    """
    with controls.locked_tournament(match.job.tournament) as row:
        job = _lock_job(match)
        stored = job.matches.get(pk=match.pk)
        if replaces is not None and stored.ruling != replaces:
            raise EditConflict(
                "Nothing was saved, because this match was corrected after your preview:"
                f" {stored.ruling_words()}. To change that, correct it again."
            )
        former_gif = Gif.objects.filter(match__job=job, match__number=job.representative or 0)
        _apply(job, match, ruling)
        job.save(update_fields=[*rulings.RESULT_FIELDS, *ANNULMENT_FIELDS])
        # The ruling may change which match is shown as a GIF on the job's page. The page renders
        # the new GIF.
        outdated = former_gif.exclude(match__number=job.representative or 0)
        release(outdated)
        outdated.delete()
        Match.objects.filter(pk=match.pk).update(ruling=ruling, reason=reason)
        disputes_of(match).update(is_open=False)
        description = f"{match.ruling_words(ruling)}. Reason: {reason}"
        message = f"Ruling on match {match.number} of {job.key}: {description}"
        record(tournament=row, actor=actor, action=Action.RULING, sentence=message, job=job)
        notify_job_change(job, description, match)


def _check_quota(team: Team) -> None:
    if open_disputes().filter(team=team).count() >= MAX_OPEN_DISPUTES:
        raise Refusal(
            f"Your team already has {MAX_OPEN_DISPUTES} open disputes. Before you open another, "
            "close one by accepting its result, or wait for an instructor's ruling."
        )


def _lock_job(match: Match) -> Job:
    """Lock and return the match's job. The caller must already hold the tournament's lock."""
    job = Job.objects.select_for_update().get(pk=match.job_id)
    if job.tournament.state == TournamentState.CANCELLED:
        raise Refusal("This tournament was cancelled, so none of its matches count.")
    if not job.matches.filter(pk=match.pk).exists():
        raise Refusal("This pairing has just been requeued, so the match no longer exists.")
    return job


def _apply(job: Job, match: Match, ruling: str) -> None:
    matches = {one.pk: one for one in Match.objects.filter(job=job)} | {match.pk: copy(match)}
    matches[match.pk].ruling = ruling
    rulings.apply_rulings(job, list(matches.values()))
    all_annulled = all(one.ruling == Ruling.ANNULLED for one in matches.values())
    job.annul_while(AutomaticAnnulment.ALL_MATCHES, applies=all_annulled)
