"""Ranking for each tournament format: round robin, Swiss, groups, baselines only and knockout."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence

from django.db.models import Q

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.core.exact_numbers import Exact
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import MAX_ROUNDS, Entry, Tournament
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.standings import aggregates
from tournament.results.standings.aggregates import counts_for
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.points import JobResult, RankedTeam, Tally, rank, tally_of
from tournament.results.standings.scoring import Scoring

FINAL = 0


def walkover(scoring: Scoring) -> Tally:
    """Return the tally for a win without playing, such as a bye. Average scores are unaffected."""
    if scoring.is_by_score:
        return Tally(jobs=1, won=1, matches_annulled=MATCHES_PER_JOB)
    return Tally(jobs=1, won=1, matches_won=0 if scoring.counts_pairings else MATCHES_PER_JOB)


def rank_entries(
    tournament: Tournament, entries: Sequence[Entry], jobs: Sequence[JobResult]
) -> list[RankedTeam]:
    """Rank the teams that are still in the tournament, according to the tournament's format.

    Each ranked team carries its tally over the entire tournament.
    """
    table, scoring = aggregates.tallies(jobs), Scoring.of(tournament)
    if tournament.system == System.ROUND_ROBIN:
        return aggregates.rank_entries(scoring, entries, table)
    if tournament.is_knockout:
        return _knockout(tournament, table)
    teams = [entry for entry in entries if not entry.team.is_baseline]
    baselines = aggregates.rank_entries(
        scoring, (entry for entry in entries if entry.team.is_baseline), table
    )
    if tournament.system == System.BASELINES:
        return aggregates.rank_entries(scoring, teams, table) + baselines
    if tournament.system == System.SWISS:
        return _swiss(tournament, teams, jobs) + baselines
    final = stages(tournament, teams, jobs)[FINAL]
    ahead = {place.key for place in final}
    # Teams from different groups are compared by their averages, so a team must keep its win
    # against an opponent that was removed.
    in_groups = group_tallies(tournament, teams, jobs)
    rest = (one for one in teams if one.pk not in ahead)
    others = aggregates.rank_entries(scoring, rest, in_groups, by_average=True)
    for place in final + others:
        place.tally = table.get(place.key, Tally())
    for place in others:
        place.rank += len(final)
    return final + others + baselines


def stages(
    tournament: Tournament, entries: Sequence[Entry], jobs: Sequence[JobResult]
) -> dict[int, list[RankedTeam]]:
    """Return the ranking of each group by group number, and of the final under the key `FINAL`."""
    early = aggregates.tallies(job for job in jobs if job.round <= tournament.rounds)
    late = aggregates.tallies(job for job in jobs if job.round > tournament.rounds)
    finalists = [one for one in entries if (at := one.in_final_since) and tournament.shows(at)]
    scoring = Scoring.of(tournament)
    found = {FINAL: aggregates.rank_entries(scoring, finalists, late)}
    for group in sorted({entry.group for entry in entries} - {0}):
        found[group] = aggregates.rank_entries(
            scoring, (one for one in entries if one.group == group), early
        )
    return found


def group_tallies(
    tournament: Tournament, entries: Sequence[Entry], jobs: Sequence[JobResult]
) -> defaultdict[int, Tally]:
    """Return each team's group-stage tally, keyed by tournament entry ID.

    A team is credited with a win for each pairing against a withdrawn or disqualified opponent. If
    the team had actually played and won that pairing, it also keeps the score that it earned,
    unless the ranking is by average score.
    """
    early = [job for job in jobs if job.round <= tournament.rounds]
    table = swiss_tallies(tournament, entries, early, before=tournament.rounds + 1)
    removed = [one.pk for one in entries if not one.is_active]
    if removed and not Scoring.of(tournament).is_by_score:
        wins = Q(counts_for("second", tournament), first__in=removed, outcome="second")
        wins |= Q(counts_for("first", tournament), second__in=removed, outcome="first")
        won = tournament.jobs.filter(aggregates.VALID, visible_jobs_of(tournament), wins)
        rows = won.filter(round__lte=tournament.rounds).values_list("first", "second", "score")
        for first, second, score in rows:
            table[first] += Tally(score=score)
            table[second] += Tally(score=-score)
    return table


def swiss_tallies(
    tournament: Tournament,
    entries: Sequence[Entry],
    jobs: Sequence[JobResult],
    before: int = MAX_ROUNDS + 1,
) -> defaultdict[int, Tally]:
    """Return each team's tally in a Swiss tournament, keyed by tournament entry ID.

    Every bye and every pairing against a removed team adds a win, but only in the rounds before
    round `before`.
    """
    table = defaultdict(Tally, aggregates.tallies(jobs))
    walkovers = [one.pk for one in entries for number in one.byes_in(tournament) if number < before]
    if removed := [one.pk for one in entries if not one.is_active and not one.team.is_baseline]:
        theirs = Q(counts_for("second", tournament), first__in=removed)
        theirs |= Q(counts_for("first", tournament), second__in=removed)
        lost = tournament.jobs.filter(theirs, round__lt=before)
        for paired_at, *pair in lost.values_list("created_at", "first", "second"):
            walkovers += pair if tournament.shows(paired_at) else []
    for key in walkovers:
        table[key] += walkover(Scoring.of(tournament))
    return table


def _knockout(tournament: Tournament, table: Mapping[int, Tally]) -> list[RankedTeam]:
    """Rank teams by the round that they reached. Those that share a rank are ordered by seed."""
    knockout = Knockout.of(tournament)
    order = sorted((rank, seed) for seed, rank in knockout.bracket.ranks().items())
    return [
        RankedTeam(entry.pk, table.get(entry.pk, Tally()), entry.team.name, rank)
        for rank, seed in order
        for entry in [knockout.entries[seed]]
    ]


def _swiss(
    tournament: Tournament, teams: Sequence[Entry], jobs: Sequence[JobResult]
) -> list[RankedTeam]:
    """Rank teams by points, breaking ties by their opponents' total points (the Buchholz score).

    A round without a result (a bye, a removed opponent or an annulled job) counts as a round
    against an opponent with the team's own points. An opponent that has since replaced its
    submission counts with the points of the submission that played.
    """
    table = swiss_tallies(tournament, teams, jobs)
    found = aggregates.rank_entries(Scoring.of(tournament), teams, table)
    points = {place.key: place.points for place in found}
    opponents: defaultdict[int, Exact] = defaultdict(int)
    played: Counter[int] = Counter()
    replaced = _replaced_points(tournament, teams, jobs)
    for job in jobs:
        for first, own, other, old in (
            (True, job.first, job.second, job.second_replaced),
            (False, job.second, job.first, job.first_replaced),
        ):
            if job.counts_for(first=first):
                opponents[own] += replaced[old] if old else points.get(other, 0)
                played[own] += 1
    # Until the end, a missing result may be a job that has not been played yet.
    is_complete = tournament.visibility.is_final
    rounds = max((place.tally.jobs for place in found), default=0) if is_complete else 0
    for place in found:
        unplayed = max(rounds, place.tally.jobs) - played[place.key]
        place.opponents = opponents[place.key] + unplayed * place.points
    return rank(found)


def _replaced_points(
    tournament: Tournament, teams: Sequence[Entry], jobs: Sequence[JobResult]
) -> dict[int, Exact]:
    """Return the Swiss points of each replaced submission, keyed by `ReplacedSubmission` ID."""
    scoring = Scoring.of(tournament)
    table: defaultdict[int, Tally] = defaultdict(Tally)
    entry_of: dict[int, int] = {}
    for job in jobs:
        if job.first_replaced:
            entry_of[job.first_replaced] = job.first
            table[job.first_replaced] += tally_of(job, first=True)
        if job.second_replaced:
            entry_of[job.second_replaced] = job.second
            table[job.second_replaced] += Tally() if job.one_sided else tally_of(job, first=False)
    byes = {entry.pk: len(entry.byes_in(tournament)) for entry in teams}
    for key, entry in entry_of.items():
        table[key] = sum([walkover(scoring)] * byes.get(entry, 0), table[key])
    if entry_of and (removed := [one.pk for one in teams if not one.is_active]):
        for own, theirs in (
            ("first_replaced", Q(second__in=removed)),
            ("second_replaced", Q(first__in=removed, one_sided=False)),
        ):
            for key, paired_at in tournament.jobs.filter(theirs).values_list(own, "created_at"):
                if key and tournament.shows(paired_at):
                    table[key] += walkover(scoring)
    return {key: scoring.points(tally) for key, tally in table.items()}
