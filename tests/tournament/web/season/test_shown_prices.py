"""Tests that late code costs what its team was shown, and that edits of grades have a preview."""

from datetime import date
from decimal import Decimal

import pytest

from tests.tournament.simulated_term import DAY
from tests.tournament.web.api.clients import api_client, problem_of
from tests.tournament.web.api.test_tournament_management import post
from tests.tournament.web.season.league import DAYS, League, submit
from tests.tournament.web.season.test_terms import BIRDS, OWLS, edit, marks
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated, grading_services
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.late_penalties import penalties_of
from tournament.classroom.grades.shown_prices import raised_prices


@pytest.fixture
def league_with(clock, client_of, ada, rivals):
    """Return a league in whose first run the Owls, who win, were a day late."""

    def play(**rules):
        rules = {f"marks-{name}": one for name, one in ({"late_penalty": 10} | rules).items()}
        league = League(clock, client_of(ada), late_hours=48, **rules)
        league.run = league.play(DAYS[0])
        league.late = submit(rivals[0], late=True)
        league.play(DAYS[0], 3 * DAY)
        return league

    return play


def best(grading):
    return max(one.value for one in calculated.refresh(grading))


@pytest.mark.parametrize(("box", "expected"), [({}, 100), ({"reprices": "on"}, 90)])
def test_a_pilot_week_that_is_graded_after_all_keeps_its_price(league_with, box, expected):
    league = league_with(first_day=DAYS[1])
    assert "no late penalty" in penalties_of(league.late)[0].message
    league.grading.first_day = None  # `edit` refreshes this copy
    asked = edit(league, first_day="", **box)
    card = asked.context["regrade"]
    assert (card.rows[-1].before, card.rows[-1].after) == (None, expected)
    assert (league.run.name in card.effect.prices, 'name="reprices"' in asked.text) == (True, True)
    assert edit(league, asked).status_code == 302
    assert best(league.grading) == expected
    assert ("no late penalty" in penalties_of(league.late)[0].message) == (not box)
    assert Grading.objects.get().terms.late.daily == 10


def test_regrading_lowers_a_price_but_raises_it_only_on_request(league_with):
    league = league_with()
    for rate, box, expected in ((25, {}, 90), (5, {}, 95), (25, {"reprices": "on"}, 75)):
        grading_services.save(grading=league.grading, late_penalty=Decimal(rate))
        assert edit(league, edit(league, regrade_from=DAYS[0], **box)).status_code == 302
        assert best(league.grading) == expected


@pytest.mark.parametrize(
    ("rate", "cap", "expected"), [(10, 15, 90), (10, None, 90), (11, 11, 90), (50, 8, 92)]
)
def test_a_price_is_higher_if_any_day_costs_more(league_with, rate, cap, expected):
    league = league_with(late_penalty_cap=15)
    rules = {"late_penalty": Decimal(rate), "late_penalty_cap": cap and Decimal(cap)}
    grading_services.save(grading=league.grading, regrade_from=date.min, **rules)
    assert best(league.grading) == expected
    assert Grading.objects.get().terms_of(league.run.pk).late == ((10, 15) if cap != 8 else (50, 8))


def test_a_new_column_asks_before_it_leaves_late_code_free(league_with):
    league = league_with()
    url = f"{league.run.get_absolute_url()}grades/?add"
    asked = league.staff.post(url, form_with(league.staff.get(url), "parts") | {"late_penalty": 20})
    assert (asked.status_code, Grading.objects.count()) == (200, 1)
    league.staff.post(url, form_with(asked, "parts"))
    league.grading = Grading.objects.last()
    assert best(league.grading) == 100
    assert edit(league, name="Renamed").status_code == 302
    assert best(league.grading) == 100
    edit(league, edit(league, reprices="on"))
    assert best(league.grading) == 80


@pytest.mark.parametrize(("answer", "expected"), [("confirm", 100), ("reprices", 80)])
def test_the_api_asks_too(league_with, ada, answer, expected):
    path, client = f"/tournaments/{league_with().run.slug}/gradings", api_client(ada)
    assert problem_of(post(client, path, late_penalty=20)) == (409, "confirmation-required")
    assert post(client, path, late_penalty=20, **{answer: True}).status_code == 201
    assert best(Grading.objects.last()) == expected


def test_a_run_without_late_code_gets_the_penalty_of_a_new_column(clock, client_of, ada, rivals):
    run = League(clock, client_of(ada), late_hours=48).play(DAYS[0])
    assert post(api_client(ada), f"/tournaments/{run.slug}/gradings", late_penalty=20).json()["id"]
    assert Grading.objects.last().terms_of(run.pk).late.daily == 20


def test_late_code_in_another_run_causes_no_question(league_with, ada):
    path = f"/tournaments/{league_with().play(DAYS[2]).slug}/gradings"
    assert post(api_client(ada), path, late_penalty=20).status_code == 201


def test_a_run_that_keeps_its_penalty_has_no_raised_price(league_with):
    league = league_with()
    grading_services.save(grading=league.grading, late_penalty=Decimal(25))
    grading = Grading.objects.get()
    assert (grading.terms.late.daily, grading.terms_of(league.run.pk).late.daily) == (25, 10)
    assert raised_prices(grading, grading) == {}


@pytest.mark.parametrize(
    "change",
    [
        {"best_runs": 1},
        {"first_day": DAYS[1]},
        {"last_day": DAYS[0], "best_runs": 1},
        {"absent_get_zero": "on"},
    ],
)
def test_every_edit_that_changes_grades_has_a_preview(clock, client_of, ada, rivals, vic, change):
    league = League(clock, client_of(ada))
    league.play(DAYS[0])
    league.play(DAYS[1], upset=True)
    before = marks(league, OWLS), marks(league, BIRDS)
    asked = edit(league, **change)
    assert (marks(league, OWLS), marks(league, BIRDS)) == before
    shown = {name: row.after for row in asked.context["regrade"].rows for name in row.students}
    assert edit(league, asked).status_code == 302
    saved = {str(one.person): one.value for one in calculated.refresh(league.grading)}
    assert shown.items() <= saved.items()


def test_the_api_questions_a_fraction_and_continues_the_first_column(clock, client_of, ada, rivals):
    rules = {"marks-late_penalty": 10, "marks-last_day": DAYS[1], "marks-best_runs": 2}
    league, client = League(clock, client_of(ada), **rules), api_client(ada)
    path = f"/series/{league.series.pk}/gradings"
    assert problem_of(post(client, path, late_penalty=0.1)) == (409, "confirmation-required")
    assert post(client, path).status_code == 201
    second = Grading.objects.last()
    assert (second.late_penalty, second.best_runs, second.first_day) == (10, 2, DAYS[1] + DAY)
