"""The ranking from which a knockout's seeds come, and what makes that ranking doubtful.

Only tournaments that were due when the start was requested are awaited, so a knockout in the
middle of a league does not wait for later weeks.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import NamedTuple

from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.core.background.work import WorkState
from tournament.core.exact_numbers import Exact
from tournament.core.obstacles import PENDING, Obstacle
from tournament.core.plurals import listed
from tournament.domain.tournaments.graded_runs import Columns, RunKey, Season
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.seed_sources import season_in
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.ratings.models import Refresh
from tournament.results.standings.season import average_ranks
from tournament.results.standings.selectors import standings

_GONE = "The tournament that gives the seeds was cancelled or deleted. Choose another."
_CHOOSE_AGAIN = "Choose other seeds in the settings of the draft, and then start it."
_STALE_RATINGS = Obstacle(
    f"{PENDING}-ratings",
    "The leaderboard gives the seeds, and does not have the latest results yet.",
    "The background worker is adding them.",
)


class SeedRanking(NamedTuple):
    """`ranks` is by team ID, and lower is better.

    With a `problem` there are no ranks, and `obstacles` describe it if it can go away by itself.
    """

    ranks: Mapping[int, Exact] = {}
    problem: str = ""
    warnings: Sequence[str] = ()
    obstacles: Sequence[Obstacle] = ()


def leaderboard_ranks(tournament: Tournament) -> dict[int, int]:
    """Return the ranks on the course's leaderboard by team ID, or {} if it is not used.

    An `incremental` tournament reuses earlier results, which have already changed the leaderboard.
    """
    lines = [] if tournament.incremental else leaderboard(course=tournament.course_id)
    return {line.team.pk: line.rank for line in lines}


def ranking_for(knockout: Tournament) -> SeedRanking:
    """Return the ranking. Doubts are mere warnings if the seeds decide no place and no grade."""
    columns = Columns.load(knockout.course_id)
    ranking = _ranking(knockout, columns)
    if ranking.problem or knockout.top or columns.grade(RunKey.of(knockout)):
        return ranking
    doubts = [one.cause for one in ranking.obstacles if not one.is_pending]
    return SeedRanking(ranking.ranks, warnings=[*ranking.warnings, *doubts])


def _ranking(knockout: Tournament, columns: Columns) -> SeedRanking:
    if not knockout.seeded_from:
        return SeedRanking() if knockout.incremental else _leaderboard(knockout, columns)
    if series := season_in(knockout.seeded_from):
        return _season(knockout, series)
    source = _others(knockout).filter(slug=knockout.seeded_from).first()
    if source is None:
        return SeedRanking(problem=_GONE)
    if unready := _unready([source]):
        return SeedRanking(problem=str(unready[0]), obstacles=unready)
    ranks = {line.entry.team_id: line.rank for line in standings(source) if line.rank}
    return SeedRanking(ranks, obstacles=_unsettled([source]))


def _season(knockout: Tournament, pk: int) -> SeedRanking:
    if not (series := knockout.course.series.filter(pk=pk).first()):
        return SeedRanking(problem=_GONE)
    season, due = Season.load(pk), _due(knockout).filter(series=pk)
    runs = [run for run in due if season.counts(RunKey.of(run))]
    if unready := _unready(runs):
        return SeedRanking(problem=str(unready[0]), obstacles=unready)
    if due and not runs:
        cause = f"The seeds come from the graded runs of {series}, and it has had only pilot weeks."
        pilots = Obstacle("seeds-pilots", cause, _CHOOSE_AGAIN)
        return SeedRanking(obstacles=[pilots])
    next_runs = map(RunKey.of, series.open_drafts)
    later_runs = (RunKey(None, pk, day) for day in series.days_from(series.next_at))
    has_more = any(map(season.counts, chain(later_runs, next_runs)))
    warnings = [f"{series} has more runs. The seeds use those played before the start."] * has_more
    return SeedRanking(average_ranks(runs), warnings=warnings, obstacles=_unsettled(runs))


def _leaderboard(knockout: Tournament, columns: Columns) -> SeedRanking:
    ranks = leaderboard_ranks(knockout)
    rated = [
        one
        for one in _due(knockout).filter(counts=True)
        if not (one.series_id and one.series_id == knockout.series_id)
    ]
    graded = [one for one in rated if columns.grade(RunKey.of(one))]
    others = [one for one in rated if one not in graded]
    hidden = [one for one in others if one.started_at and one.withholds]
    warnings = [
        f"The leaderboard gives the seeds, and leaves out the hidden results of {_names(hidden)}."
    ] * bool(hidden)
    obstacles = _unready(graded) or _unsettled(graded)
    outdated = Refresh.objects.filter(course=knockout.course_id, tournament__isnull=False)
    if outdated.exclude(state=WorkState.DONE).exists():
        obstacles.append(_STALE_RATINGS)
    elif not obstacles:
        included = [one for one in others if one.in_public().visibility.is_final]
        obstacles += _ungraded(knockout, ranks, included, graded, columns)
    return SeedRanking(ranks, warnings=warnings, obstacles=obstacles)


def _others(knockout: Tournament) -> QuerySet[Tournament]:
    same_course = Tournament.objects.filter(course=knockout.course_id).exclude(pk=knockout.pk)
    return same_course.exclude(state=TournamentState.CANCELLED).order_by("night", "pk")


def _due(knockout: Tournament) -> QuerySet[Tournament]:
    """Return the tournaments that had closed when the knockout's start was requested, or by now.

    Of two knockouts that are due, only the later one waits for the other, or neither could start.
    """
    moment = knockout.start_asked_at or timezone.now()
    has_closed = Q(submissions_close_at__lte=moment) | Q(start_asked_at__lte=moment)
    is_later = Q(pk__gt=knockout.pk) if knockout.pk else Q(pk=0)
    rivals = Q(is_later, system=knockout.system, started_at=None)
    return _others(knockout).filter(has_closed | Q(started_at__lte=moment)).exclude(rivals)


def _unready(sources: Sequence[Tournament]) -> list[Obstacle]:
    """Return the obstacles from `sources` that are unfinished or have hidden results."""
    unfinished = [one for one in sources if one.state != TournamentState.FINISHED]
    if unfinished:
        is_under_way = all(one.starts_itself or one.started_at for one in unfinished)
        remedy = "Wait for the results." if is_under_way else "Start that tournament, or cancel it."
        cause = f"The seeds need the results of {_names(unfinished)}, which are not complete."
        return [Obstacle("seeds-unfinished", cause, remedy, ends_by_itself=is_under_way)]
    if hidden := [one for one in sources if one.withholds]:
        is_timed = all(one.public_at or one.follows_weekly_rule for one in hidden)
        cause = f"The seeds need the results of {_names(hidden)}, which are hidden."
        remedy = "Wait for their release, or release them now." if is_timed else "Release them."
        return [Obstacle("seeds-hidden", cause, remedy, ends_by_itself=is_timed)]
    return []


def _unsettled(sources: Sequence[Tournament]) -> list[Obstacle]:
    """Return the obstacles from finished `sources` whose ranks can still change."""
    found = []
    if late := [run for run, one in late_code_in(sources).items() if one.can_enter]:
        cause = f"Late submissions can still change {_names(late)}, and so the seeds."
        found.append(Obstacle("seeds-late", cause, "Wait for them.", ends_by_itself=True))
    undecided = Job.objects.filter(state=JobState.UNDECIDED, tournament__in=sources)
    if keys := set(undecided.values_list("tournament", flat=True)):
        names = _names(one for one in sources if one.pk in keys)
        cause = f"Pairings of {names} need a decision, which can change the seeds."
        found.append(Obstacle("seeds-undecided", cause, "Re-run or annul them."))
    return found


def _ungraded(
    knockout: Tournament,
    ranks: Mapping[int, int],
    included: list[Tournament],
    graded: list[Tournament],
    columns: Columns,
) -> Iterator[Obstacle]:
    """Yield an obstacle if the leaderboard has a pilot week, or ungraded results change the seeds.

    In a course that has no graded results, the others are all that a knockout can go by.
    """
    pilots = [one for one in included if not columns.season(one.series_id).counts(RunKey.of(one))]
    if pilots or (included and graded and not _agree(ranks, average_ranks(graded), knockout.top)):
        yield Obstacle(
            "seeds-ungraded",
            "The leaderboard gives the seeds, and includes results that are not graded:"
            f" {_names(pilots or included)}.",
            f"{_CHOOSE_AGAIN} Or confirm the start.",
        )


def _agree(ranks: Mapping[int, int], wanted: Mapping[int, Exact], top: int | None) -> bool:
    """Return True if the `top` teams by `ranks` are also the best by `wanted`, in that order."""
    teams = sorted(filter(ranks.__getitem__, ranks), key=ranks.__getitem__)
    own = [wanted.get(team, len(teams) + 1) for team in teams]
    return own[:top] == sorted(own)[:top]


def _names(tournaments: Iterable[Tournament]) -> str:
    return listed([one.name for one in tournaments], 3)
