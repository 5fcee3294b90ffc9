"""Calculation of grades, each with an explanation, from a grading scheme and current results."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from decimal import ROUND_HALF_UP, Decimal
from functools import partial

from django.template.defaultfilters import pluralize

from pacman_engine.job_documents import MATCHES_PER_JOB
from pacman_engine.trial_text import ordinal
from tournament.core.cache import cached
from tournament.domain.courses.models import CourseRole
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.progress import cache_version
from tournament.domain.tournaments.states import STARTED_STATES, EntryState
from tournament.results.exports.people import enrolled, participants
from tournament.results.ratings import direct_comparison, pair_counts
from tournament.results.ratings.bradley_terry import Fit, Strength
from tournament.results.standings.points import WIN_POINTS, Tally
from tournament.results.standings.selectors import StandingsLine, group_tallies, standings

from .models import Grade, Grading

ABSENT = "Not a member of any team that played in this tournament."
Component = tuple[str, Decimal, Decimal, str]  # label, maximum, fraction earned, explanation
Comparison = Callable[[int, int], int]
"""The confidence, in percent, that one submission is stronger than another, given their IDs.

The percentage is rounded down, so the displayed value agrees with the threshold test.
"""


def rounded(value: Decimal) -> Decimal:
    return value.quantize(Decimal("0.01"), ROUND_HALF_UP)


def source_tournaments(grading: Grading) -> list[Tournament]:
    """Return the tournaments whose results a grading scheme uses.

    The first is `grading.tournament`. If the scheme awards marks for beating baseline teams
    (reference opponents), earlier tournaments of the same series follow, newest first.
    `grading.nights` is the maximum length of the list.
    """
    last = grading.tournament
    if not (last.night and grading.for_baselines):
        return [last]
    earlier = Tournament.objects.filter(
        series=last.series_id, night__lt=last.night, state__in=STARTED_STATES
    )
    return [last, *earlier.order_by("-night")[: grading.nights - 1]]


def calculate_grades(grading: Grading) -> list[Grade]:
    """Calculate the students' grades from the current results, without saving them.

    Students are graded with the team they were in during the tournament. The list starts with the
    best team.
    """
    tournament = grading.tournament.in_full()
    lines, people = standings(tournament), participants(tournament)
    students = {
        user: one for user, one in enrolled(tournament).items() if one.role == CourseRole.STUDENT
    }
    teams = sum(bool(line.rank) for line in lines)
    to_beat = [
        one.entry for one in lines if one.rank == 0 and one.entry.team_id in grading.baselines
    ]
    comparisons = _comparisons(grading) if grading.for_baselines else []
    in_groups = group_tallies(tournament, [line.entry for line in lines])
    with_removals = {line.entry.group for line in lines if line.rank is None}
    common_fields = {"grading": grading, "most": rounded(grading.most)}
    found = []
    for line in lines:
        entry = line.entry
        own = [students.pop(p.user_id) for p in people.get(entry.pk, []) if p.user_id in students]
        if not own or (entry.state == EntryState.WITHDRAWN and not grading.absent_get_zero):
            continue
        value, reason = Decimal("0.00"), f"The team was {entry.state}. {entry.reason}".strip()
        if line.rank:
            parts = [*_components(grading, line, teams, to_beat, comparisons)]
            in_group, has_walkovers = in_groups.get(entry.pk), entry.group in with_removals
            value, reason = _sum_components(
                [*parts, _points_component(grading, line.tally, in_group, has_walkovers)]
            )
        found += [
            Grade(person=one, entry=entry, value=value, reason=reason, **common_fields)
            for one in own
        ]
    absent = [one for one in students.values() if grading.absent_get_zero and not one.has_left]
    return found + [
        Grade(person=one, value=Decimal("0.00"), reason=ABSENT, **common_fields) for one in absent
    ]


def _sum_components(parts: list[Component]) -> tuple[Decimal, str]:
    """Return the total of a grade's components, and an explanation with one line for each.

    Each component is rounded first, so that the numbers in the explanation add up to the total.
    """
    total, lines = Decimal(), []
    for label, worth, share, explanation in parts:
        if worth:
            value = rounded(worth * share)
            total += value
            score = f"{value.normalize():f} of {Decimal(worth).normalize():f}"
            lines.append(f"{label}: {score} mark{pluralize(worth)}. {explanation}")
    return total, "\n".join(lines)


def _components(
    grading: Grading,
    line: StandingsLine,
    teams: int,
    baselines: Sequence[Entry],
    comparisons: Sequence[Comparison],
) -> Iterator[Component]:
    # `feedback.py` must recognise every sentence of an explanation.
    explanation = f"The team played with submission v{line.entry.agent.version}."
    yield "Participation", grading.for_playing, Decimal(1), explanation
    comparisons = comparisons if line.entry.in_final_since else comparisons[:1]
    percents = [
        max((compare(line.entry.agent_id, baseline.agent_id) for compare in comparisons), default=0)
        for baseline in baselines
    ]
    beaten = sum(percent >= grading.confidence for percent in percents)
    each = ", ".join(
        f"{one.team}: {percent}%" for one, percent in zip(baselines, percents, strict=True)
    )
    explanation = (
        f"The team beat {beaten} of {len(percents)} baseline{pluralize(percents)} with at least"
        f" {grading.confidence}% confidence on the layouts played{f' ({each})' if each else ''}."
    )
    yield "Baselines beaten", grading.for_baselines, _share(beaten, len(percents)), explanation
    rank = line.rank or teams
    explanation = f"The team ranked {ordinal(rank)} of {teams}."
    yield "Rank", grading.for_place, 1 - _share(rank - 1, teams - 1), explanation


def _compare_ratings(strengths: dict[int, Strength], agent: int, baseline: int) -> int:
    own, other = strengths.get(agent), strengths.get(baseline)
    return own.percent_stronger_than(other) if own and other else 0


def _points_component(
    grading: Grading, overall: Tally, in_group: Tally | None, has_walkovers: bool
) -> Component:
    """Return the part of a team's grade that is awarded for tournament points.

    `overall` has the team's results in the whole tournament, and `in_group` those in the group
    stage. `in_group` is used if it has the higher average of points per pairing. Meeting stronger
    opponents in a final therefore never lowers a grade.
    """
    tally, stage = overall, ""
    if in_group and in_group.average > overall.average:
        tally, stage = in_group, " in the group stage"
        stage += ", counting removed opponents as wins" if has_walkovers else ""
    possible = WIN_POINTS * tally.jobs
    explanation = f"The team won {tally.points} of {possible} possible points{stage}."
    return "Tournament points", grading.for_points, _share(tally.points, possible), explanation


def _share(part: int, whole: int) -> Decimal:
    return Decimal(part) / whole if whole else Decimal()


def _comparisons(grading: Grading) -> list[Comparison]:
    """Return one or two ways to compare the submissions being graded with the baselines.

    The first uses ratings from all matches. If the tournament had a final stage, a second leaves
    out that stage's matches. A finalist is graded on the better of the two, so that reaching the
    final never lowers a grade.

    The baselines-only format uses no ratings, because a baseline's rating depends on its matches
    against the team's classmates.
    """
    tournaments = [one.in_full() for one in source_tournaments(grading)]
    version = [cache_version(one) for one in tournaments]
    return cached(f"grade-ratings-{grading.pk}", version, lambda: _fit(tournaments))


def _fit(tournaments: list[Tournament]) -> list[Comparison]:
    last, *earlier = map(pair_counts.pairs_of, tournaments)
    if tournaments[0].system == System.BASELINES:
        results = pair_counts.count_outcomes([last, *earlier])
        return [partial(direct_comparison.percent_stronger, results)]
    before_final = _without_final(tournaments[0], last)
    stages = [last] if before_final == last else [last, before_final]
    fits = (Fit(pair_counts.count_outcomes([pairs, *earlier])) for pairs in stages)
    return [partial(_compare_ratings, fit.strengths) for fit in fits]


def _without_final(tournament: Tournament, pairs: pair_counts.Pairs) -> pair_counts.Pairs:
    """Return the head-to-head results without the matches of the tournament's final stage.

    Two finalists from the same group have met in both stages. Their group matches were played
    first, so the earliest of their results are kept.
    """
    finalists = tournament.entries.exclude(in_final_since=None)
    groups = dict(finalists.values_list("agent", "group"))
    found = []
    for one, other, marks in pairs:
        if one not in groups or other not in groups:
            found.append((one, other, marks))
        elif groups[one] == groups[other]:
            found.append((one, other, marks[: MATCHES_PER_JOB * tournament.rounds]))
    return found
