"""Discarding the stored results of jobs that are requeued or deleted."""

from __future__ import annotations

from collections.abc import Sequence

from tournament.domain.files.references import release
from tournament.domain.tournaments.models import Fault, Job, Match
from tournament.results.replays.models import Gif


def discard_matches(locked: Sequence[Job]) -> None:
    """Delete the matches, faults and GIFs of locked jobs, and release all of the jobs' files."""
    matches = Match.objects.filter(job__in=locked)
    release(Job.objects.filter(pk__in=[job.pk for job in locked]))
    release(Gif.objects.filter(match__job__in=locked))
    release(matches)
    Fault.objects.filter(match__job__in=locked).delete()
    matches.delete()
