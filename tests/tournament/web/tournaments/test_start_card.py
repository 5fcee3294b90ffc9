"""Tests for the card that starts a tournament."""

from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from tests.tournament.factories import playing_teams
from tests.tournament.knockouts import qualifier
from tests.tournament.page_forms import visit
from tests.tournament.pipeline.planning.guarded_starts import final, graded
from tests.tournament.simulated_term import update_ratings
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.web.tournaments.start_card import StartCard

PAST, FUTURE = (datetime(year, 1, 5, 12, tzinfo=UTC) for year in (2020, 2999))


def card(awaited=0, problem="", **fields):
    plan = SimpleNamespace(awaited=[object()] * awaited, problem=problem)
    return StartCard(Tournament(**fields), plan)


@pytest.mark.parametrize(
    ("awaited", "subject", "checks"),
    [(1, "1 submission is", "that check"), (2, "2 submissions are", "those checks")],
)
def test_a_draft_mentions_the_checks_that_it_would_wait_for(awaited, subject, checks):
    (note,) = card(awaited).notes
    assert note.text.startswith(f"{subject} still being checked.")
    assert f"it will wait for {checks} and then" in note.text


def test_unplayed_layouts_are_a_warning():
    notes = card(system="baselines", layouts=[*"abc"]).notes
    assert [note.is_warning for note in notes] == [True]


@pytest.mark.django_db
@pytest.mark.usefixtures("runtime_image", "clock")
def test_a_start_confirms_only_what_its_page_showed(ada, client_of):
    teams = playing_teams(3)
    qualifier(teams, "Warm-up")
    update_ratings()
    cup = final(1)
    page = visit(client_of(ada), cup.get_absolute_url())
    assert "Submissions are open" in page.text
    graded(qualifier(teams, shown_until=HIDDEN))
    update_ratings()
    page = page.press("Start tournament")
    assert (cup.entries.count(), "Qualifier" in page.text) == (0, True)
    page.press("Start anyway")
    assert cup.entries.count() == 2


@pytest.mark.parametrize(
    ("fields", "shown"),
    [
        ({"submissions_close_at": PAST}, (False, True)),
        ({"submissions_close_at": FUTURE}, (False, False)),
        ({"submissions_close_at": FUTURE, "problem": "No teams"}, (False, True)),
        ({"submissions_close_at": FUTURE, "starts_itself": True}, (True, False)),
        (
            {"submissions_close_at": PAST, "starts_itself": True, "state": "starting"},
            (False, False),
        ),
    ],
)
def test_the_deadline_is_given_at_most_once(fields, shown):
    start = card(**fields)
    assert (start.starts_at_deadline, start.shows_deadline) == shown
