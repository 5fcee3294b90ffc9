"""Calculation of grades, each with an explanation, from a grading and current results."""

from __future__ import annotations

from collections import defaultdict
from decimal import Decimal

from tournament.classroom.marks.text import plain, rounded, score
from tournament.classroom.series.models import Series
from tournament.core.plurals import counted
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.domain.tournaments.graded_runs import graded_by
from tournament.domain.tournaments.late_code import late_code_in, prechecked
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState

from .basis import MISSED, Basis, RunFacts
from .explanations import Explanation, Kind
from .models import Grade, Grading
from .results.team_marks import TeamMarks, team_marks
from .rules import best_runs

ABSENT = "Not a member of any team that played in this tournament."
ABSENT_FROM_SERIES = "Not a member of any team that played in these runs."
NOT_QUALIFIED = "Not a member of any team that qualified for this tournament."
PROVISIONAL = "It can go up or down until the last graded run has been released."
DURING_LATE_WINDOW = "It can go up or down until it is released after the late window."
Played = dict[Tournament, TeamMarks]


def graded_tournaments(grading: Grading) -> list[Tournament]:
    """Return the `source_tournaments` that count now, newest first.

    Runs with hidden results are left out, so that the other runs can be graded. If no results are
    public, all runs count, and only staff see the grades.
    """
    sources = source_tournaments(grading)
    public = [run for run in sources if is_public(grading, run)]
    if grading.tournament:
        return public if is_public(grading, grading.tournament) else sources
    return public if any(run.state == TournamentState.FINISHED for run in public) else sources


def is_public(grading: Grading, run: Tournament) -> bool:
    return not run.withholds or run.pk in grading.released_runs


def source_tournaments(grading: Grading) -> list[Tournament]:
    """Return the tournaments whose results a grading uses or will use, newest first.

    - For a tournament, the list starts with that tournament, even if it is a draft. If the grading
      compares teams with baselines, up to `grading.nights - 1` earlier runs of its series follow.
    - For a series, the list has the started runs between the grading's first and last day.
    - For a grading with neither, the list is empty.
    """
    if grading.loaded_sources is not None:
        return grading.loaded_sources
    runs = Tournament.objects.filter(state__in=STARTED_STATES).order_by("-night")
    if last := grading.tournament:
        if not (last.night and grading.compares_with_baselines):
            return [last]
        earlier = runs.filter(series=last.series_id, night__lt=last.night)
        return [last, *earlier[: grading.nights - 1]]
    return list(prechecked(runs).filter(graded_by(grading.scope))) if grading.series_id else []


def runs_revealed_by(
    grade: Grade, grading: Grading, sources: list[Tournament] | None = None
) -> list[int]:
    """Return the primary keys of the tournaments whose results are part of a released grade."""
    if grade.runs is not None:
        return list(grade.runs)
    # Earlier releases used every run that had started.
    at, runs = grade.published_at or grading.published_at, sources or source_tournaments(grading)
    return [run.pk for run in runs if run.started_at and (not at or run.started_at <= at)]


def is_provisional(grading: Grading) -> bool:
    """Return True until all of a series' graded runs are finished, public and closed to late code.

    A single tournament's grades are provisional only during its late window. A team's extension
    instead delays the release of that team's grades (`selectors.team_issues`).
    """
    if run := grading.tournament:
        return late_code_in([run])[run].can_enter_from_window
    if grading.series_id is None:
        return False
    runs = source_tournaments(grading)
    if not all(run.state == TournamentState.FINISHED and is_public(grading, run) for run in runs):
        return True
    others = Tournament.objects.filter(graded_by(grading.scope))
    states = dict(others.exclude(pk__in=[run.pk for run in runs]).values_list("night", "state"))
    if any(state != TournamentState.CANCELLED for state in states.values()):
        return True
    series = Series.objects.select_related("course").get(pk=grading.series_id)
    planned = set(series.days_from(series.next_at)) - {*states, *(run.night for run in runs)}
    if any(map(grading.covers, planned)):
        return True
    return any(late.can_enter for late in late_code_in(runs).values())


def calculate_grades(grading: Grading) -> list[Grade]:
    """Calculate the students' grades from the current results, without overrides or saving.

    Students are graded with the team they were in during each tournament. The list starts with the
    best team, and is empty until there are results to grade.

    This may fit ratings, so pages must use `calculated.load` instead.
    """
    sources = graded_tournaments(grading)
    if not grading.tournament:
        sources = [run for run in sources if run.state == TournamentState.FINISHED]
    if not (sources and sources[0].started_at):
        return []
    enrolled = Enrolment.objects.filter(course=sources[0].course_id, role=CourseRole.STUDENT)
    students = {one.user_id: one for one in enrolled.select_related("user")}
    late = days_late(sources) if grading.has_late_penalty else {}
    if series := grading.series_id:
        days = {run: f"{run.night:%-d %b %Y}" for run in sources}
        played = _played(grading, [[run] for run in sources], late)
        averages = {user: _average_of_best(grading, days, own) for user, own in played.items()}
        found = dict(sorted(averages.items(), key=lambda item: -item[1].value))
    else:
        played = _played(grading, [sources], late)
        found = {user: own[sources[0]] for user, own in played.items()}
    provisional, until = is_provisional(grading), PROVISIONAL if series else DURING_LATE_WINDOW
    note = Explanation.line("This grade is provisional.", until, Kind.WHOLE)
    common = {"grading": grading, "most": rounded(grading.most), "is_provisional": provisional}

    def grade(user: int, explanation: Explanation, **fields: object) -> Grade:
        reason, outline = explanation.followed_by(note) if provisional else explanation
        fields["basis"] = _basis(grading, sources, played.get(user, {})).dumps()
        return Grade(person=students[user], reason=reason, outline=outline, **common, **fields)

    absent = reason_for_zero(grading)
    grades = [
        grade(user, one.explanation, entry=one.entry, value=one.value, sanctions=one.sanctions)
        for user, one in found.items()
        if user in students and (absent or not one.is_absent)
    ]
    return grades + [
        grade(user, Explanation.line(absent), value=Decimal("0.00"))
        for user, one in students.items()
        if absent and user not in found and not one.has_left
    ]


def reason_for_zero(grading: Grading) -> str:
    """Return the explanation for students who did not take part, or "" if they get no grade."""
    if grading.absent_get_zero:
        return ABSENT if grading.tournament else ABSENT_FROM_SERIES
    tournament = grading.tournament
    return NOT_QUALIFIED if tournament and tournament.has_qualification else ""


def _played(
    grading: Grading, runs: list[list[Tournament]], late: dict[int, int]
) -> dict[int, Played]:
    """Return the marks that each user's team earned, by user ID and then by run.

    Each item of `runs` lists a graded tournament and then any earlier ones whose matches also
    count. In a series, a withdrawal counts as a missed run.
    """
    found: defaultdict[int, Played] = defaultdict(dict)
    for sources in runs:
        run, members = sources[0], defaultdict(list)
        entered = Participant.objects.filter(entry__tournament=run).order_by("joined_at", "pk")
        for entry, user in entered.values_list("entry", "user"):
            members[entry].append(user)
        for team in team_marks(grading, sources, late):
            for user in () if grading.series_id and team.is_absent else members[team.entry.pk]:
                found[user].setdefault(run, team)
    return found


def _basis(grading: Grading, sources: list[Tournament], played: Played) -> Basis:
    def facts(run: Tournament) -> RunFacts:
        return played[run].facts if run in played else MISSED

    if not grading.series_id:
        return Basis({sources[0].pk: facts(sources[0])}, 1)
    runs = {run.pk: facts(run)._replace(day=str(run.night)) for run in reversed(sources)}
    return Basis(runs, grading.best_runs)


def _average_of_best(grading: Grading, days: dict[Tournament, str], played: Played) -> TeamMarks:
    """Return one student's average over their best runs, with the entry of their latest run.

    `days` has every run's date, and `played` the student's runs. Both start with the newest.
    """
    marks = {run: team.value for run, team in played.items()}
    value, best = best_runs(days, marks, grading.best_runs)
    rule = f"The grade is the average of the best {len(best)} of {counted(len(days), 'run')}."
    lines, others = [Explanation.line(f"Best runs: {score(value, grading.most)}.", rule)], []
    for run, day in reversed(days.items()):
        team = played.get(run)
        if run not in best:
            others.append(f"{day} ({plain(team.value) if team else 'missed'})")
            continue
        title = f"Run of {day} (counts): {score(team.value if team else Decimal(), grading.most)}."
        outcome = f"Played for “{team.entry.team}”." if team else "Missed."
        lines.append(Explanation.detail(f"{title} {outcome}", Kind.RUN))
        lines += [team.explanation.as_details()] if team else []
    if others:
        lines.append(Explanation.detail(f"Runs that do not count: {', '.join(others)}."))
    sanctions = {key: size for team in played.values() for key, size in team.sanctions.items()}
    latest = next(iter(played.values())).entry
    return TeamMarks(latest, value, Explanation.join(lines), sanctions)
