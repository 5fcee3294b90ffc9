"""Each preset as an instructor uses it: every default, a whole term, and then the next course."""

import re
from datetime import timedelta
from fractions import Fraction

import pytest
from django.utils import timezone

from tests.tournament.classroom.grades.term_model import to_hundredths
from tests.tournament.factories import add_agent
from tests.tournament.simulated_term import play_to_completion, update_ratings
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated, selectors
from tournament.classroom.grades.gradebook.exports import table_rows
from tournament.classroom.grades.models import Grade
from tournament.domain.agents.models import Agent, Check, Membership
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Job
from tournament.web.tournaments.presets import FINALISTS, PRESETS

BASELINES = {"Wanderer": 33, "Baseline": 67, "Tactician": 100}
BY_STRENGTH = ["A", "Tactician", "B", "Baseline", "C", "Wanderer", "D"]
FOR_THE_FINAL = "EFGHI"


class Instructor:
    def __init__(self, client, course, clock, ada, make_user, order):
        self.client, self.course, self.clock, self.ada = client, course, clock, ada
        self.order, self.prefix, self.students = order, f"/courses/{course.slug}", {}
        for name in sorted({*order} - {*BASELINES}):
            self.students[name] = user = make_user(f"{name}{course.pk}".lower())
            appoint(course=course, user=user, role="student", by=ada)
            team = course.teams.create(name=name, slug=user.username)
            Membership.objects.create(team=team, user=user)
            add_agent(team)
        Agent.objects.update(state="ready")
        Check.objects.update(state="done")

    def create(self, preset, **changes):
        """Return the form's summary, and the tournament or series."""
        url = f"{self.prefix}/tournaments/new/?preset={preset}"
        form = form_with(self.client.get(url), "name") | changes
        summary = self.client.post(url, form | {"preview": "1"}).context["summary"]
        assert self.client.post(url, form).status_code == 302
        return summary, (
            self.course.series if PRESETS[preset].repeats else self.course.tournaments
        ).latest("pk")

    def play(self, order):
        def decide():
            for job in Job.objects.filter(state="waiting").select_related(
                "first__team", "second__team"
            ):
                has_won = order.index(job.first.team.name) < order.index(job.second.team.name)
                side, score = ("first", 6) if has_won else ("second", -6)
                done = {"state": "done", "representative": 1, "finished_at": timezone.now()}
                Job.objects.filter(pk=job.pk).update(
                    outcome=side, score=score, seconds=1, **done, **{f"{side}_wins": 3}
                )

        play_to_completion(decide)

    def run_once(self, tournament):
        self.client.post(f"{self.prefix}/tournaments/{tournament.slug}/start/")
        self.play(self.order)
        tournament.refresh_from_db()
        assert tournament.state == "finished"

    def release(self, source, summary):
        runs = self.course.tournaments.filter(state="finished")
        assert any(one.withholds for one in runs.all()) == ("hidden" in summary)
        for column in source.gradings.all():
            calculated.refresh(column)
        url = f"{self.prefix}{source.get_absolute_url().removeprefix(self.prefix)}release/"
        if "hidden" in summary:
            assert self.client.post(url, form_with(self.client.get(url), "what")).status_code == 302
        assert not any(one.withholds for one in runs.all())

    def grades(self):
        """Return what the students see, which must also be their totals."""
        found = {}
        totals = {row["team"]: row.get("total") for row in table_rows(self.course)}
        for name, user in self.students.items():
            for grade in selectors.own_grades(user.pk, self.course):
                assert (grade.is_provisional, float(grade.value)) == (False, totals[name])
                found[name] = grade.value
        return found


def number(pattern, summary):
    return int(re.search(pattern, summary)[1])


def by_results(order):
    """20 marks for taking part, up to 20 for the rank and up to 60 for the points."""
    teams = [name for name in order if name not in BASELINES]
    return {
        name: 20
        + to_hundredths(Fraction(20 * (len(teams) - 1 - rank), len(teams) - 1))
        + to_hundredths(Fraction(60 * (len(order) - 1 - order.index(name)), len(order) - 1))
        for rank, name in enumerate(teams)
    }


def league(instructor, key):
    summary, series = instructor.create(key)
    weeks = []
    while series.next_at:
        instructor.clock.move_to(series.next_at + timedelta(hours=1), tick=False)
        instructor.client.force_login(instructor.ada)
        order = instructor.order if weeks else instructor.order[::-1]
        instructor.play(order)
        instructor.release(series, summary)
        weeks.append(by_results(order))
        series.refresh_from_db()
    assert series.nights.filter(state="finished").count() == number(r"(\d+) runs\)", summary)
    if not PRESETS[key].is_graded:
        return summary, {}
    best = number(r"best (\d+)", summary)
    runs = {name: sorted(week[name] for week in weeks)[-best:] for name in weeks[0]}
    return summary, {name: to_hundredths(Fraction(sum(own), best)) for name, own in runs.items()}


def single(instructor, key):
    summary, tournament = instructor.create(key)
    instructor.run_once(tournament)
    instructor.release(tournament, summary)
    if key == "baselines":
        return summary, {"A": 100, "B": 67, "C": 33, "D": 0}
    return summary, by_results(instructor.order) if PRESETS[key].is_graded else {}


def final(instructor, key):
    instructor.run_once(instructor.create("practice")[1])
    update_ratings()
    summary, tournament = instructor.create(key, graded="on")
    instructor.run_once(tournament)
    instructor.release(tournament, summary)
    assert tournament.entries.count() == number(r"(\d+) highest", summary) == FINALISTS
    assert "0 if" in summary
    ranks = {"A": 1, "B": 2, "C": 3, "D": 4} | dict.fromkeys("EFGH", 5)
    marks = {name: 20 + to_hundredths(Fraction(80 * (8 - rank), 7)) for name, rank in ranks.items()}
    return summary, marks | {"I": 0}


@pytest.mark.parametrize("key", PRESETS)
def test_the_grades_of_a_preset_match_its_summary_in_this_course_and_the_next(
    key, clock, course, ada, client_of, make_user, runtime_image
):
    client = client_of(ada)
    client.post("/instructor/baselines/ladder/")
    term = final if key == "final" else league if PRESETS[key].repeats else single
    order = [*BY_STRENGTH, *(FOR_THE_FINAL if key == "final" else "")]
    for name in ("Next term", None):
        instructor = Instructor(client, course, clock, ada, make_user, order)
        summary, expected = term(instructor, key)
        assert instructor.grades() == expected
        if expected:
            assert max(expected.values()) == number(r"up to (\d+) marks", summary)
        else:
            assert "marks" not in summary
        if name:
            url = f"/new-course/?follows={course.pk}"
            client.post(
                url, form_with(client.get(url), "follows") | {"name": name, "copies_plan": ""}
            )
            course = Course.objects.get(name=name)


def test_a_copied_plan_is_played_and_graded_like_the_original(
    clock, course, ada, client_of, make_user, runtime_image
):
    def play_term(instructor):
        """Return the grades by column and team, after the league, the qualifier and the final."""
        course = instructor.course
        series = course.series.get()
        while series.next_at:
            clock.move_to(series.next_at + timedelta(hours=1), tick=False)
            instructor.play(BY_STRENGTH)
            series.refresh_from_db()
        client.force_login(ada)
        instructor.release(series, "hidden")
        for tournament in course.tournaments.filter(series=None).order_by("pk"):
            instructor.run_once(tournament)
            instructor.release(tournament, "hidden")
        grades = Grade.objects.filter(grading__course=course)
        return sorted(grades.values_list("grading__name", "team__name", "value"))

    client = client_of(ada)
    client.post("/instructor/baselines/ladder/")
    first = Instructor(client, course, clock, ada, make_user, BY_STRENGTH)
    first.create("graded-league", last_day="2026-11-12")
    _, qualifier = first.create("baselines")
    _, knockout = first.create("final", graded="on")
    course.tournaments.filter(pk=knockout.pk).update(seeded_from=qualifier.slug)
    expected = play_term(first)
    assert len(expected) == 3 * len(first.students)

    url = f"/new-course/?follows={course.pk}"
    form = form_with(client.get(url), "follows") | {"name": "Next", "first_day": "2027-03-15"}
    client.post(url, form | {"seen": client.post(url, form).context["card"].plan.digest})
    following = Course.objects.get(name="Next")
    assert play_term(Instructor(client, following, clock, ada, make_user, BY_STRENGTH)) == expected
