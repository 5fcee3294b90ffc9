"""Checking which results a tournament offers for marks, and which edits would break a grading."""

from __future__ import annotations

from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import baseline_names
from tournament.classroom.marks.problems import Plan, plan_problems
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.bracket import MAX_KNOCKOUT_TEAMS, final_ranks
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import ENTERED, TournamentState
from tournament.pipeline.planning.seeding import seed_teams


def plan_of(source: Tournament | Series) -> Plan:
    """Return the format and baselines, past and future, of a tournament or series as a `Plan`."""
    is_series = isinstance(source, Series)
    entries = Entry.objects.filter(**{"tournament__series" if is_series else "tournament": source})
    played = set(entries.filter(team__is_baseline=True).values_list("team", flat=True))
    if isinstance(source, Tournament) and source.started_at:
        teams = entries.filter(ENTERED, team__is_baseline=False).count()
        return Plan(played, source.system, source.ranked_by, teams)
    plan = _future_plan(source)
    return plan._replace(baselines=played.union(plan.baselines))


def plan_for(tournament: Tournament, teams: QuerySet[Team]) -> Plan:
    """Return the plan of a tournament, which may be unsaved, in which `teams` take part."""
    baselines = set(teams.filter(is_baseline=True).values_list("pk", flat=True))
    return Plan(baselines, tournament.system, tournament.ranked_by)


def places_of(tournament: Tournament, teams: QuerySet[Team]) -> list[int]:
    """Return the final ranks that a draft tournament would give, or [] with too few teams.

    Only teams with code are counted, unless most teams have none yet.
    """
    everyone = list(teams.filter(is_baseline=False))
    with_code = Agent.objects.filter(state=AgentState.READY).values("team")
    ready = list(teams.filter(is_baseline=False, pk__in=with_code))
    expected = ready if len(ready) >= max(2, len(everyone) / 2) else everyone
    if not tournament.is_knockout:
        return list(range(1, len(expected) + 1)) if expected[1:] else []
    size = len(seed_teams(tournament, expected).seeds[: tournament.top]) if expected[1:] else 0
    size = min(size or tournament.top or 0, MAX_KNOCKOUT_TEAMS)
    return final_ranks(size, third_place=tournament.third_place) if size > 1 else []


def places_in(source: Tournament | Series) -> list[int]:
    """Return the final ranks that a draft tournament, or a series' next run, would give."""
    if isinstance(source, Series):
        # The secret orders tied teams, which does not change how many qualify.
        run = Tournament(course=source.course, **{"secret": "unused"} | source.pattern)
        return places_of(run, source.candidates())
    return places_of(source, candidates(source))


def lost_marks(source: Tournament | Series, edited: Plan) -> list[str]:
    """Return an error for each grading that would break if `source`'s plan became `edited`."""
    before = _future_plan(source)
    if before == edited:
        return []
    return [
        f"The marks of “{grading}” would no longer work. {message} Change those marks first."
        for grading in _future_columns(source)
        if (message := _new_problem(grading, before, edited))
    ]


def needing(baseline: Team) -> list[Grading]:
    """Return the gradings whose marks depend on `baseline` but whose next tournament lacks it."""
    is_ahead = Q(tournament__state=TournamentState.DRAFT) | Q(series__next_at__isnull=False)
    found = []
    for grading in Grading.objects.filter(is_ahead, course=baseline.course_id):
        if source := grading.tournament or grading.series:
            now = _future_plan(source)
            if _new_problem(grading, now._replace(baselines={*now.baselines, baseline.pk}), now):
                found.append(grading)
    return found


def _new_problem(grading: Grading, before: Plan, after: Plan) -> str:
    scheme = grading.scheme
    names = baseline_names(scheme.named_baselines)
    known = plan_problems(scheme, before, names)
    return next(
        (one.message for one in plan_problems(scheme, after, names) if one not in known), ""
    )


def _future_plan(source: Tournament | Series) -> Plan:
    if isinstance(source, Series):
        return plan_for(Tournament(**source.pattern), source.candidates())
    return plan_for(source, candidates(source))


def _future_columns(source: Tournament | Series) -> list[Grading]:
    if isinstance(source, Tournament):
        return [one for one in source.course.gradings.all() if one.is_for(source)]
    days = {timezone.localdate(), *source.days_from(timezone.now())}
    own = Grading.objects.filter(Q(series=source) | Q(tournament__in=source.open_drafts))
    return [one for one in own if one.tournament_id or any(map(one.covers, days))]
