"""Copying results into an incremental tournament from the earlier tournaments of its course.

A job is a function of its spec, so a job whose spec was played before need not be played again. The
key of each job in an incremental tournament ends in a digest of its spec, which finds the earlier
job without loading any specs.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from typing import Any

from tournament.core.background.work import WorkState
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.pipeline.planning.pairing import PlannedPairing
from tournament.results.replays.models import Gif
from tournament.results.statistics.match_figures import store_figures
from tournament.results.statistics.models import MatchFigures

DIGEST_LENGTH = 20
RESULT_FIELDS = ("state", "progress", "started_at", "finished_at", "seconds", "outcome",
                 "first_wins", "second_wins", "score", "representative", "first_logs",
                 "second_logs")  # fmt: skip
Reused = Mapping[int, Job]
"""New jobs, keyed by the primary key of the earlier job whose result they receive."""


def in_fixed_order(pairing: PlannedPairing) -> PlannedPairing:
    """Return the pairing with its two teams in an order that does not depend on other entrants.

    A baseline comes second. A Swiss make-up pairing keeps its order, because only its first team
    gets points.
    """
    if pairing.one_sided:
        return pairing

    def position(entry: Entry) -> tuple[bool, bytes]:
        name = f"{pairing.round} {entry.team.name}"
        return entry.team.is_baseline, hashlib.sha256(name.encode()).digest()

    first, second = sorted((pairing.first, pairing.second), key=position)
    return pairing._replace(first=first, second=second)


def key_with_digest(key: str, spec: Mapping[str, Any]) -> str:
    """Return the job's key with the digest of its spec appended.

    The digest leaves out the job's name and its runtime image. A tournament changes its image when
    the first team that uses numpy arrives or the last one leaves, and that must not discard the
    results of the other teams.
    """
    relevant = {name: value for name, value in spec.items() if name not in ("job", "runtime")}
    digest = hashlib.sha256(json.dumps(relevant, sort_keys=True).encode()).hexdigest()
    return f"{key}.{digest[:DIGEST_LENGTH]}"


def finished_jobs(tournament: Tournament) -> dict[str, int]:
    """Map each spec digest in the course's incremental tournaments to its newest done job's ID."""
    done = Job.objects.filter(
        state=JobState.DONE, tournament__incremental=True, tournament__course=tournament.course_id
    )
    return {key[-DIGEST_LENGTH:]: pk for key, pk in done.order_by("pk").values_list("key", "pk")}


def copy_outcomes(jobs: Sequence[Job], earlier: Mapping[str, int]) -> Reused:
    """Copy the results of earlier jobs to the unsaved `jobs` that have the same spec.

    `earlier` comes from `finished_jobs`. Save the jobs and call `copy_matches` in one transaction.
    """
    reused = {
        earlier[digest]: job for job in jobs if (digest := job.key[-DIGEST_LENGTH:]) in earlier
    }
    for source in Job.objects.filter(pk__in=reused):
        job = reused[source.pk]
        job.spec = {**source.spec, "job": job.key}  # keeps the image that really played the job
        for name in RESULT_FIELDS:
            setattr(job, name, getattr(source, name))
    return reused


def copy_matches(reused: Reused) -> None:
    """Copy the matches, faults, figures and GIFs of the earlier jobs to the saved new jobs."""
    if not reused:
        return
    # Read new rows back, because not every database returns primary keys from a bulk insert.
    jobs = Job.objects.only("key", "first", "second").in_bulk(
        [job.key for job in reused.values()], field_name="key"
    )
    matches = list(Match.objects.filter(job__in=reused))
    targets = {match.pk: (jobs[reused[match.job_id].key], match.number) for match in matches}
    for match in matches:
        match.pk, match.job_id = None, targets[match.pk][0].pk
    Match.objects.bulk_create(matches)
    saved = {(m.job_id, m.number): m for m in Match.objects.filter(job__in=jobs.values())}
    copies = {pk: saved[job.pk, number] for pk, (job, number) in targets.items()}

    faults = list(Fault.objects.filter(match__job__in=reused))
    for fault in faults:
        job, match = targets[fault.match_id][0], copies[fault.match_id]
        fault.pk, fault.match_id = None, match.pk
        fault.entry_id = match.by_side(job.first_id, job.second_id)[fault.side]
    Fault.objects.bulk_create(faults)
    figures = MatchFigures.objects.filter(match__job__in=reused)
    store_figures((copies[one.pk].pk, (one.counts, one.maps)) for one in figures)
    gifs = Gif.objects.filter(match__job__in=reused)
    Gif.objects.bulk_create(_copy_gif(gif, copies[gif.match_id]) for gif in gifs)


def _copy_gif(gif: Gif, match: Match) -> Gif:
    """Return an unsaved GIF for `match`. It is queued unless `gif` has been rendered."""
    if gif.state != WorkState.DONE:
        return Gif(match=match)
    fields = ("state", "finished_at", "sha256", "still_sha256")
    return Gif(match=match, **{name: getattr(gif, name) for name in fields})
