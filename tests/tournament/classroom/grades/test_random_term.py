"""Random terms, in which every grade must equal that of a small model of the documented rules."""

from datetime import date

import pytest
from django.db import transaction

from tests.tournament.classroom.grades.publishing import todo_items
from tests.tournament.classroom.grades.random_term import Term
from tests.tournament.classroom.grades.term_facts import ACCOUNTS, ZONE
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.grades import calculated
from tournament.core import cache

AUTUMN, SPRING = date(2026, 10, 19), date(2027, 3, 22)  # the clocks change after the first run
OFTEN, ONLY_AT_THE_END = 0.4, 0


@pytest.fixture
def start_term(clock, ada, client_of, make_user, runtime_image):
    users = {name: make_user(name) for name in ACCOUNTS}

    def start(name, monday, weeks, follows=None, **how):
        rules = {"time_zone": ZONE.key, "max_team_size": 4, "best": 0}
        course = create_course(name=name, owner=ada, follows=follows, **rules)
        staff = client_of(ada)
        return Term(course, monday, weeks, clock=clock, staff=staff, ada=ada, users=users, **how)

    return start


def test_every_grade_of_a_short_random_term_follows_the_rules(start_term):
    start_term("Autumn", AUTUMN, "AA", seed=0, releases=OFTEN).play_league()


@pytest.mark.parametrize(("seed", "weeks"), [(1, "AAAA"), (2, "--AA"), (3, "AABB"), (4, "-AB-")])
def test_neither_release_times_nor_ungraded_runs_change_a_grade(start_term, seed, weeks):
    outcomes = []
    for releases, upsets in ((OFTEN, False), (ONLY_AT_THE_END, True)):
        savepoint = transaction.savepoint_create()
        cache.clear_all()
        term = start_term("Autumn", AUTUMN, weeks, seed=seed, releases=releases, upsets=upsets)
        term.play_league()
        term.play_final_from_the_season()
        term.play_final()
        outcomes.append(term.released())
        transaction.savepoint_rollback(savepoint)
    assert outcomes[0] == outcomes[1]


@pytest.mark.parametrize("seed", [5, 6])
def test_final_grades_are_corrected_and_then_left_alone_by_the_next_course(start_term, seed):
    term = start_term("Autumn", AUTUMN, "AAA", seed=seed, releases=OFTEN)
    term.play_league()
    term.correct_final_grades()
    before = term.released()
    following = start_term("Spring", SPRING, "AA", term.course, seed=-seed - 100, releases=OFTEN)
    following.play_league()
    following.play_final()
    for column in term.course.gradings.all():
        calculated.refresh(column)
    assert (term.released(), todo_items(term.course)) == (before, [])
