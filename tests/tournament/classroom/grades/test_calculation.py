"""Which results make a grade, and for whom. The results are stored, not played."""

from datetime import date, time, timedelta
from decimal import Decimal

import pytest
from django.utils import timezone

from tests.tournament import factories
from tests.tournament.classroom.marks.facts import facts
from tests.tournament.classroom.marks.schemes import parts_of
from tournament.classroom.grades import calculation
from tournament.classroom.grades.basis import MISSED, Basis
from tournament.classroom.grades.calculation import calculate_grades, is_provisional
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.results.entry_results import results_by_entry
from tournament.classroom.grades.results.team_marks import (
    baseline_names,
    missing_matches_note,
    team_marks,
)
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import HIDDEN, Participant
from tournament.results.standings.selectors import standings

BY_RANK = [{"measure": "rank", "steps": [[1, 10], [2, 4]]}]
HOUR = timedelta(hours=1)


def day(number):
    return date(2026, 10, number)


@pytest.fixture
def league(course, clock):
    return course.series.create(name="League", at=time(12))


@pytest.fixture
def teams(bobs_team, eves_team):
    return [factories.add_agent(team).team for team in (bobs_team, eves_team)]


def run(series, number, teams=(), state="finished", **fields):
    """Store a run in which each team beats those after it."""
    place = {"series": series, "night": day(number)} if series else {}
    cup = factories.make_tournament(f"{series} {number}", state=state, **place, **fields)
    jobs = factories.enter_teams(cup, teams) if teams else []
    winners = ("first" if job.first.number < job.second.number else "second" for job in jobs)
    factories.finish_jobs([(*one, None, None) for one in zip(jobs, winners, strict=True)])
    return cup


def by_student(**fields):
    return {str(one.person): one for one in calculate_grades(Grading(parts=BY_RANK, **fields))}


def values(**fields):
    return {name: one.value for name, one in by_student(**fields).items()}


def graded_days(released=(), **fields):
    grading = Grading(**fields)
    grading.released_runs = {one.pk for one in released}
    return [one.night.day for one in calculation.graded_tournaments(grading)]


def test_a_series_grades_its_public_runs_between_two_days(league, course):
    run(course.series.create(name="Other", at=time(12)), 2)
    _, hidden, _ = run(league, 1), run(league, 2, shown_until=HIDDEN), run(league, 3, (), "running")
    run(league, 4, state="draft")
    assert graded_days(series=league) == [3, 1]
    assert graded_days([hidden], series=league, last_day=day(2)) == [2, 1]
    assert graded_days(series=league, first_day=day(2)) == [3, 2]  # nothing public has finished
    assert graded_days() == []


def test_earlier_runs_count_only_for_beating_a_baseline(league, course):
    run(course.series.create(name="Other", at=time(12)), 3)
    runs = [run(league, n, shown_until=HIDDEN if n in (3, 5) else None) for n in range(1, 6)]
    beating = {"parts": parts_of(baselines_beaten=1, baselines=[1]), "nights": 3}
    assert graded_days(tournament=runs[3], **beating) == [4, 2]
    assert graded_days(tournament=runs[4], **beating) == [5, 4, 3]
    assert graded_days(tournament=runs[3], nights=3) == [4]


@pytest.mark.parametrize(
    ("window", "extension", "single", "in_series"),
    [
        (-1, None, False, False),
        (0, None, True, True),
        (-1, {}, False, True),
        (-1, {"window_until": HIDDEN}, True, True),
        (-1, {"window_until": HIDDEN, "outcome": "Entered."}, False, False),
    ],
)
def test_a_grade_is_provisional_while_late_code_can_enter(
    league, bobs_team, window, extension, single, in_series
):
    now = timezone.now()
    run(None, 1, late_until=now, pk=1)
    cup = run(league, 1, late_until=now + window * HOUR)
    if extension is not None:
        cup.extensions.create(team=bobs_team, until=now, **extension)
    columns = Grading(tournament=cup), Grading(series=league), Grading()
    assert list(map(is_provisional, columns)) == [single, in_series, False]


@pytest.mark.parametrize("state", ["draft", "starting"])
def test_a_series_is_provisional_while_a_graded_run_has_not_started(league, state):
    run(league, 24)
    assert not is_provisional(Grading(series=league, last_day=day(25)))
    run(league, 25, state=state)
    assert is_provisional(Grading(series=league, last_day=day(25)))


def test_a_series_is_provisional_until_its_graded_runs_are_public(league, course):
    run(course.series.create(name="Other", at=time(12)), 24, state="running")
    run(league, 24)
    run(league, 25, state="cancelled")
    run(league, 26, state="running")
    run(league, 27, shown_until=HIDDEN)
    league.also, league.next_at = [str(day(n)) for n in range(22, 29)], timezone.now()
    league.save()
    columns = (Grading(series=league, first_day=day(n), last_day=day(n)) for n in range(24, 30))
    assert [one.first_day.day for one in columns if is_provisional(one)] == [26, 27, 28]


def test_a_tournament_grades_the_students_who_took_part(teams, vic, ada, course, robotics):
    assert values(tournament=run(None, 1, state="draft"), absent_get_zero=True) == values() == {}
    robotics.enrolments.create(user=ada, role="student")
    cup = run(None, 2, teams)
    assert values(tournament=cup) == {"bob": 10, "eve": 4}
    cup.entries.filter(team=teams[0]).update(state="withdrawn")
    assert values(tournament=cup) == {"eve": 10}
    assert values(tournament=cup, absent_get_zero=True) == {"eve": 10, "bob": 0, "vic": 0}
    assert str(by_student(tournament=cup, absent_get_zero=True)["bob"]) == "0.00 of 10"
    course.enrolments.update(has_left=True)
    assert values(tournament=cup, absent_get_zero=True) == {"eve": 10, "bob": 0}


def test_a_student_who_played_for_two_teams_gets_the_better_grade(teams, eve):
    cup = run(None, 1, teams)
    Participant.objects.create(entry=cup.entries.get(team=teams[0]), user=eve, joined_at=HIDDEN)
    assert values(tournament=cup) == {"bob": 10, "eve": 10}


def test_a_zero_says_what_the_student_missed(league):
    final, cup = run(None, 1, system="knockout", top=2), run(None, 2)
    reasons = [
        calculation.reason_for_zero(Grading(tournament=one, absent_get_zero=gives_zero))
        for one, gives_zero in ((final, False), (cup, False), (cup, True), (None, True))
    ]
    assert reasons[:2] == [calculation.NOT_QUALIFIED, ""]
    assert reasons[2:] == [calculation.ABSENT, calculation.ABSENT_FROM_SERIES]


def test_a_series_grade_lists_its_runs(league, teams):
    first, _ = run(league, 1, teams[::-1]), run(league, 2, teams[1:])
    last, left = run(league, 3, teams), run(league, 4, teams)
    left.entries.filter(team=teams[0]).update(state="withdrawn")
    eve, bob = by_student(series=league, best_runs=3).values()
    assert (eve.value, bob.value, bob.most) == (10, Decimal("4.67"), 10)
    basis = Basis.loads(bob.basis)
    assert (bob.entry.tournament, basis.result(bob.most), basis.best) == (last, bob.value, 3)
    assert basis.run_marks(bob.most) == {f"{first.pk}": "4", f"{last.pk}": "10"}
    assert [one.day for one in basis.runs.values()] == [str(day(n)) for n in (1, 2, 3, 4)]
    assert [(one.kind, facts(one.text, "missed Missed")) for one in bob.explanation.lines] == [
        ("part", "4.67 10 3 4"),
        ("run", "1 2026 4 10 “Night Owls”"),
        ("part", "4 10 2 2 2 4 4.00"),
        ("run", "3 2026 10 10 “Night Owls”"),
        ("part", "10 10 1 2 1 10 10.00"),
        ("run", "4 2026 0 10 Missed"),
        ("whole", "2 2026 missed"),
    ]
    assert facts(eve.explanation.lines[-1].text) == "3 2026 4"


def test_a_provisional_grade_says_until_when(league, teams):
    cup = run(league, 1, teams, late_until=timezone.now())
    run(league, 2, teams[::-1], "running")
    for source, until in (
        ({"series": league}, calculation.PROVISIONAL),
        ({"tournament": cup}, calculation.DURING_LATE_WINDOW),
    ):
        grade = by_student(**source)["eve"]
        line = grade.explanation.lines[-1]
        assert (grade.value, grade.is_provisional, line.kind) == (4, True, "whole")
        assert line.text == f"{line.summary} {until}"


def test_the_sanctions_of_every_run_reach_the_grade(league, teams):
    now = timezone.now()
    late, out = run(league, 1, teams, submissions_close_at=now - HOUR), run(league, 2, teams)
    late.extensions.create(team=teams[0], until=now, is_penalised=True, outcome="Entered.")
    out.entries.filter(team=teams[0]).update(state="disqualified", reason="Copied")
    grade = by_student(series=league, late_penalty=Decimal(20), best_runs=2)["bob"]
    first, second = (one.entries.get(team=teams[0]).pk for one in (late, out))
    assert grade.sanctions == {f"late-{first}": 20, f"disqualified-{second}": 100}
    assert (grade.value, "disqualified. Copied" in grade.reason) == (4, True)


@pytest.mark.parametrize(
    ("daily", "cap", "value", "line"),
    [
        (0, None, 4, "4 10 2 2 2 4 4.00"),
        (20, 40, 0, "4 2 20%"),
        (20, 30, 1, "3 2 20% 30%"),
        (25, None, 0, "4 2 25% 0"),
    ],
)
def test_a_late_penalty_stops_at_its_cap_and_at_zero(teams, daily, cap, value, line):
    cup = run(None, 1, teams)
    grading = Grading(parts=BY_RANK, late_penalty=Decimal(daily), late_penalty_cap=cap)
    first, late = team_marks(grading, [cup], {cup.entries.get(team=teams[1]).pk: 2})
    assert (first.value, late.rank, late.value) == (10, 2, value)
    assert facts(late.explanation.lines[-1].text) == line


def test_a_run_has_its_own_marks_and_penalty_and_keeps_its_percentage(league, teams):
    now = timezone.now()
    first, second = (run(league, n, teams, submissions_close_at=now - HOUR) for n in (1, 2))
    for cup in (first, second):
        cup.extensions.create(team=teams[0], until=now, is_penalised=True, outcome="Entered.")
    old = {"parts": [{"measure": "rank", "steps": [[1, 40], [2, 10]]}], "late_penalty": "25"}
    column = {
        "series": league,
        "best_runs": 2,
        "earlier_terms": [{"terms": old, "runs": [first.pk]}],
    }
    grades = by_student(**column)
    assert {name: one.value for name, one in grades.items()} == {"bob": 8.75, "eve": 3.25}
    scaled = grades["bob"].explanation.lines[4]
    assert (scaled.kind, facts(scaled.text)) == ("part", "30 40 7.5 10")
    first.entries.filter(team=teams[1]).update(state="disqualified")
    assert "scaled" not in by_student(**column)["eve"].reason


def test_the_basis_of_a_grade_has_the_facts_of_its_run(teams, vic):
    cup, grading = run(None, 1, teams), Grading(parts=BY_RANK, late_penalty=Decimal(10))
    first, second = (cup.entries.get(team=team) for team in teams)
    won, lost = (one.facts for one in team_marks(grading, [cup], {second.pk: 2}))
    assert won[:8] == (10, 0, 10, "", first.pk, "active", 1, 1)
    assert lost[:8] == (4, 2, 10, "", second.pk, "active", 1, 2)
    assert (won.marks, lost.marks) == (grading.terms.marks_digest,) * 2
    assert len({won.results, lost.results, "", None}) == 4
    grades = by_student(tournament=cup, absent_get_zero=True)
    assert Basis.loads(grades["bob"].basis) == Basis({cup.pk: won}, 1)
    assert Basis.loads(grades["vic"].basis) == Basis({cup.pk: MISSED}, 1)
    cup.entries.filter(pk=second.pk).update(state="disqualified")
    assert team_marks(grading, [cup], {})[-1].facts[5:8] == ("disqualified", 1, 0)


@pytest.fixture
def baseline(db):
    (team,) = factories.make_teams(1, "Baseline")
    Team.objects.filter(pk=team.pk).update(is_baseline=True)
    return team


def test_teams_without_a_match_that_counts_are_named(teams, baseline):
    cup = run(None, 1, [*teams, baseline])
    grading = Grading(parts=[{"measure": "matches", "baseline": baseline.pk, "steps": [[1, 1]]}])
    assert missing_matches_note(team_marks(grading, [cup], {})) == ""
    cup.jobs.exclude(first__team=teams[0]).exclude(second__team=teams[0]).update(annulled="Why")
    assert facts(missing_matches_note(team_marks(grading, [cup], {})), "Owls Birds") == "0 Birds"
    names = baseline_names([baseline.pk, 0])
    assert (names[baseline.pk], bool(names[0])) == (baseline.name, True)


def results_of(team, sources, **fields):
    found = results_by_entry(Grading(**fields).scheme, sources, standings(sources[0].in_full()))
    return found[sources[0].entries.get(team=team).pk]


@pytest.mark.parametrize(
    ("earlier", "is_beaten", "evidence"),
    [("won", True, "2 0"), ("lost", False, "1 1"), ("draw", True, "1 1 0"), ("void", True, "1 0")],
)
def test_beating_a_baseline_takes_more_wins_than_losses(
    teams, baseline, earlier, is_beaten, evidence
):
    pair, beating = (
        [teams[0], baseline],
        {"parts": parts_of(baselines_beaten=1, baselines=[baseline.pk])},
    )
    first, last = run(None, 1, pair[:: -1 if earlier == "lost" else 1]), run(None, 2, pair)
    if earlier in ("draw", "void"):
        first.jobs.update(outcome=earlier)
    verdict = results_of(teams[0], [last, first], **beating).verdicts[baseline.pk]
    assert (verdict.is_beaten, facts(verdict.evidence)) == (is_beaten, evidence)
    first.jobs.update(annulled="Why")
    verdict = results_of(teams[0], [first], **beating).verdicts[baseline.pk]
    assert (verdict.is_beaten, facts(verdict.evidence)) == (False, "")


@pytest.mark.parametrize(
    ("needed", "final", "verdict"),
    [(80, None, (True, "80%")), (81, None, (False, "80%")), (81, HIDDEN, (True, "90%"))],
)
def test_a_confidence_may_be_reached_exactly_and_by_a_finalist_before_the_final(
    teams, baseline, monkeypatch, needed, final, verdict
):
    cup, pair = run(None, 1, [*teams, baseline]), (teams[0], baseline)
    cup.entries.update(in_final_since=final)
    agents = tuple(one.agents.get().pk for one in pair)
    ways = [lambda *two: 80 * (two == agents), lambda *_: 90]
    monkeypatch.setattr(f"{results_by_entry.__module__}.comparisons", lambda runs: runs and ways)
    found = results_of(
        teams[0],
        [cup],
        parts=parts_of(baselines_beaten=1, baselines=[baseline.pk]),
        confidence=needed,
    )
    assert found.verdicts == {baseline.pk: verdict}


def test_only_the_pairings_that_a_scheme_needs_are_read(teams, baseline):
    factories.add_agent(teams[1])
    cup = run(None, 1, [*teams, baseline], ranked_by="matches", shown_until=HIDDEN)
    condition = {"condition": {"baseline": baseline.pk, "win_rate": 1}}
    for part, won in (
        ({"measure": "rank"}, {}),
        ({"measure": "rank"} | condition, {baseline.pk: 1}),
        ({"measure": "matches", "against": "baselines"}, {baseline.pk: 1}),
        ({"measure": "matches", "against": "teams"}, {baseline.pk: 1, teams[0].pk: 0}),
    ):
        found = results_of(teams[1], [cup], parts=[part | {"steps": [[1, 1]]}])
        (stage,) = found.stages
        assert {team: one.won for team, one in stage.against.items()} == won
    assert (found.rank, found.teams, found.version, stage.tally.jobs) == (2, 2, 2, 2)
    assert (list(found.baselines), found.verdicts) == ([baseline.pk], {})
    assert found.scoring.ranked_by == "matches"


@pytest.mark.parametrize("state", ["active", "withdrawn"])
def test_the_group_stage_is_measured_without_the_final(teams, state):
    (third,) = factories.make_teams(1)
    cup = run(None, 1, [*teams, third], system="groups", rounds=2)
    cup.rounds = 1  # The second round becomes the final.
    cup.entries.update(group=1)
    cup.entries.filter(team=third).update(state=state)
    part = {"measure": "matches", "against": "teams", "steps": [[1, 1]]}
    whole, groups = results_of(teams[0], [cup], parts=[part]).stages
    assert [one.against[teams[1].pk].won for one in (whole, groups)] == [2, 1]
    assert (groups.tally.won, "group" in groups.phrase) == (2, True)
    assert bool(groups.walkovers_phrase) == (third.pk not in whole.against) == (state != "active")


def test_a_late_teams_pairing_counts_only_for_that_team(teams):
    cup = run(None, 1, teams)
    cup.jobs.update(one_sided=True)
    job, parts = cup.jobs.get(), [{"measure": "matches", "against": "teams", "steps": [[1, 1]]}]
    both = (results_of(one.team, [cup], parts=parts) for one in (job.first, job.second))
    assert [len(one.stages[0].against) for one in both] == [1, 0]


def test_the_basis_and_the_explanation_both_count_the_later_of_two_equal_runs(league, teams):
    _, later = (run(league, number, teams) for number in (1, 2))
    grade = by_student(series=league, best_runs=1)["bob"]
    basis = Basis.loads(grade.basis)
    assert basis.counted(basis.played(grade.most)) == {later.pk}
    # The explanation starts with the runs that count.
    assert grade.reason.index("2 Oct") < grade.reason.index("1 Oct")


def test_a_teams_facts_name_its_replaced_version_and_the_removed_teams(league, teams):
    others = factories.make_teams(2)
    cup = run(league, 1, [*teams, *others])
    for team, state in zip(others, ("withdrawn", "disqualified"), strict=True):
        cup.entries.filter(team=team).update(state=state)
    entry, newer = cup.entries.get(team=teams[1]), factories.add_agent(teams[1])
    entry.replaced.create(agent=entry.agent)
    cup.entries.filter(pk=entry.pk).update(agent=newer, one_sided=True)
    grades = by_student(series=league)
    found = {name: Basis.loads(grades[name].basis).runs[cup.pk] for name in sorted(grades)}
    assert [(one.replaced, one.removed, one.pairings) for one in found.values()] == [
        (0, "disqualified withdrawn", 1),
        (1, "disqualified withdrawn", 1),
    ]


def test_a_grade_of_an_earlier_release_reveals_the_runs_that_had_started(league):
    now = timezone.now()
    runs = [run(league, n) for n in (1, 2, 3)]
    for cup, hours in zip(runs, (-1, 0, 1), strict=True):
        league.nights.filter(pk=cup.pk).update(started_at=now + hours * HOUR)
    first, second, third = (cup.pk for cup in runs)

    def revealed(column_at=None, **fields):
        grading = Grading(series=league, published_at=column_at)
        return calculation.runs_revealed_by(Grade(**fields), grading)

    assert revealed(runs=[third]) == [third]
    assert revealed(now) == revealed(now + HOUR, published_at=now) == [second, first]
    assert revealed() == [third, second, first]
