"""Random terms that nobody watches, and proof that they notice a missing guard."""

from random import Random

import pytest

from tests.tournament.classroom.grades.term_facts import ACCOUNTS, ZONE
from tests.tournament.classroom.grades.test_random_term import AUTUMN
from tests.tournament.classroom.grades.unwatched_term import UnwatchedTerm
from tournament.classroom.courses.lifecycle import create_course

CHOICES = ("weekly", "final_first", "breaks_library")


@pytest.fixture
def run_term(clock, ada, client_of, make_user, runtime_image):
    def run(weeks, way, seed, **choices):
        users = {name: make_user(name) for name in ACCOUNTS}
        rules = {"time_zone": ZONE.key, "max_team_size": 4, "best": 0}
        course = create_course(name="Autumn", owner=ada, **rules)
        how = {"clock": clock, "staff": client_of(ada), "ada": ada, "users": users, "seed": seed}
        choices = dict.fromkeys(CHOICES, False) | choices
        term = UnwatchedTerm(course, AUTUMN, weeks, way=way, **choices, **how)
        term.play()
        state = term.course.tournaments.get(name="Final").state
        term.come_back()
        return state

    return run


@pytest.mark.parametrize("way", ["page", "api"])
def test_with_a_weekly_release_the_whole_term_runs_by_itself(run_term, way):
    assert run_term("-AA", way, 0, weekly=True) == "finished"


@pytest.mark.parametrize("seed", range(1, 8))
def test_each_grade_is_as_the_model_says_or_waits_for_a_true_reason(run_term, seed):
    """The seed's bits make the instructor's choices, so each combination occurs."""
    rng, choices = Random(seed), {name: bool(seed >> at & 1) for at, name in enumerate(CHOICES)}
    choices["weekly"] ^= True
    run_term(rng.choice(["AA", "-A", "AB"]), rng.choice(["page", "api"]), seed, **choices)


def nothing(*given, **named):
    return []


@pytest.mark.parametrize(
    ("guards", "choices"),
    [
        (["pipeline.planning.seed_ranking._unready"], {"final_first": True}),
        (["pipeline.planning.seed_ranking._ungraded"], {"final_first": True, "weekly": True}),
        (["pipeline.planning.start_guard.entrant_obstacles"], {"breaks_library": True}),
        (
            ["pipeline.timed_releases.release_obstacles", "pipeline.controls.release_obstacles"],
            {"weekly": True},
        ),
        (["classroom.grades.gradebook.table.unanswered"], {}),
        (["classroom.grades.grading_services.hide_results_by_default"], {}),
    ],
    ids=["hidden seeds", "pilot week", "failing teams", "timed release", "weight", "defaults"],
)
def test_the_term_fails_without_a_guard(run_term, monkeypatch, guards, choices):
    for name in guards:
        monkeypatch.setattr(f"tournament.{name}", nothing)
    with pytest.raises(AssertionError):
        run_term("-A", "api", 0, **choices)
