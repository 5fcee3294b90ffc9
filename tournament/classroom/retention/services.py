"""Clearing the references to expired replays, logs and GIFs, in short transactions."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial
from itertools import chain
from typing import Any

from django.conf import settings
from django.db.models import F

from tournament.classroom.practice.models import Practice, PracticeMatch
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.plurals import counted
from tournament.domain.agents.models import Trial
from tournament.domain.files.references import files_of, release
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.results.replays.models import Gif
from tournament.results.statistics.match_figures import count_all

from .selectors import expired_practices, expired_runs, expired_trials, prunable_jobs

JOBS_PER_BATCH = 200
PRACTICES_PER_BATCH = 20


@dataclass
class Expired:
    """The runs and matches whose replays, logs and GIFs have expired.

    `references` maps a stored file's digest to the number of expired references to it. Other rows
    may refer to the same file. `expired()` fills in this field, but `apply()` does not.
    """

    runs: int = 0
    matches: int = 0
    practice_matches: int = 0
    trial_matches: int = 0
    references: Counter[str] = field(default_factory=Counter)

    def __bool__(self) -> bool:
        return bool(self.matches or self.practice_matches or self.trial_matches)

    def __str__(self) -> str:
        return (
            f"{counted(self.matches, 'match', 'matches')} in {counted(self.runs, 'scheduled run')}"
            f", {counted(self.practice_matches, 'practice match', 'practice matches')}"
            f" and {counted(self.trial_matches, 'trial match', 'trial matches')}"
        )


def expired(now: datetime) -> Expired:
    """Return what `apply` would prune, without changing anything."""
    found, days = Expired(), settings.RETENTION_DAYS
    if days is None:
        return found
    cutoff = now - timedelta(days=days)
    for run in expired_runs(cutoff, Tournament.objects.all()):
        jobs = prunable_jobs().filter(tournament=run).order_by()
        replays = Match.objects.filter(job__in=jobs).order_by().values_list("replay_sha256")
        gifs = Gif.objects.filter(match__job__in=jobs).values_list("sha256", "still_sha256")
        logs = jobs.values_list("first_logs", "second_logs")
        found.runs += 1
        found.matches += len(replays)
        found.references.update(filter(None, chain(*replays, *gifs, *logs)))
    practice = PracticeMatch.objects.filter(practice__in=expired_practices(cutoff)).order_by()
    for files in practice.values_list("replay_sha256", "logs", "partner_logs").iterator():
        found.practice_matches += 1
        found.references.update(filter(None, files))
    trials = expired_trials(cutoff)
    found.trial_matches = sum(map(_recorded, trials.values_list("report", flat=True).iterator()))
    found.references.update(digest for digest, _ in files_of(trials))
    return found


def apply(now: datetime) -> Expired:
    """Clear the references to all expired files, and return what was pruned.

    Each job, practice request and trial is pruned completely or not at all, so the process may be
    killed at any time. Several processes may call this function at once.
    """
    done, days = Expired(), settings.RETENTION_DAYS
    if days is None:
        return done
    cutoff = now - timedelta(days=days)
    for run in expired_runs(cutoff, Tournament.objects.all()):
        before = done.matches
        count_all(Match.objects.filter(job__tournament=run))  # Figures outlive the replays.
        while matches := atomically(partial(_prune_jobs, run, cutoff, days)):
            done.matches += matches
        done.runs += done.matches > before
    keys = list(expired_practices(cutoff).order_by("pk").values_list("pk", flat=True))
    for at in range(0, len(keys), PRACTICES_PER_BATCH):
        batch = keys[at : at + PRACTICES_PER_BATCH]
        done.practice_matches += atomically(partial(_prune_practices, batch, days))
    for pk in list(expired_trials(cutoff).order_by("pk").values_list("pk", flat=True)):
        done.trial_matches += atomically(partial(_prune_trial, pk, days))
    return done


def _prune_jobs(pk: int, cutoff: datetime, days: int) -> int:
    """Prune the next batch of a run's jobs, and return the number of their matches."""
    # Disputes, rulings, re-runs and changes of visibility all hold the tournament's lock.
    same = Tournament.objects.filter(pk=pk)
    run = same.select_for_update().first()
    if run is None or not expired_runs(cutoff, same):
        return 0
    left = prunable_jobs().filter(tournament=run)
    keys = list(left.order_by("pk").values_list("pk", flat=True)[:JOBS_PER_BATCH])
    jobs, matches = Job.objects.filter(pk__in=keys), Match.objects.filter(job__in=keys)
    gifs = Gif.objects.filter(match__job__in=keys)
    for rows in (jobs, matches, gifs):
        release(rows)
    jobs.update(pruned_after_days=days, first_logs="", second_logs="")
    if not left.exists():
        # The event also invalidates the run's cached tables, which link to the GIFs.
        message = f"Removed the replays, logs and GIFs after {counted(days, 'day')}."
        record(tournament=run, action=Action.PRUNED, sentence=message)
    gifs.delete()
    # MySQL assigns from left to right, so the digest must be copied before it is cleared.
    return matches.update(pruned_replay_digest=F("replay_sha256"), replay_sha256="")


def _prune_practices(keys: list[int], days: int) -> int:
    practices = Practice.objects.filter(pk__in=keys)
    lock_rows(practices)
    practices.filter(pruned_after_days=None).update(pruned_after_days=days)
    matches = PracticeMatch.objects.filter(practice__in=keys).exclude(replay_sha256="")
    release(matches)
    return matches.update(replay_sha256="", logs="", partner_logs="")


def _prune_trial(pk: int, days: int) -> int:
    """Remove a trial's replays and logs. Its results and its level stay."""
    same = Trial.objects.filter(pk=pk, pruned_after_days=None)
    trial = same.select_for_update().first()
    if trial is None:
        return 0
    release(same)
    matches = [
        {key: value for key, value in match.items() if key not in ("replay", "logs")}
        for match in trial.report.get("matches", [])
    ]
    same.update(report={**trial.report, "matches": matches}, pruned_after_days=days)
    return _recorded(trial.report)


def _recorded(report: dict[str, Any]) -> int:
    return sum("replay" in match for match in report.get("matches", []))
