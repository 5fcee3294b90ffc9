"""Tests for the cards of the *Settings* tab."""

import pytest

from tournament.domain.tournaments.models import Tournament
from tournament.web.tournaments.settings_cards import DetailsCard, ManageCard, SourceCodeCard


def test_the_details_describe_groups_seeds_and_versions():
    groups = DetailsCard(Tournament(system="groups", group_size=4, finalists=1))
    assert groups.format.endswith(" (up to 4 teams per group, 1 finalist from each)")
    leads = [DetailsCard(Tournament(top=top)).seeds_lead for top in (8, None)]
    assert leads == ["The top 8 of", "From"]
    started = DetailsCard(Tournament(backend="wasm", engine_version="1.2", rules_version="3"))
    assert started.environment.endswith(", engine 1.2, rules version 3")


def test_a_limit_that_is_not_stored_has_its_default():
    limits = DetailsCard(Tournament(limits={"move": 0.5})).limits
    assert (limits["move"], limits["startup"], limits["warnings"]) == (0.5, 15, 3)


@pytest.mark.parametrize(
    ("state", "offered"),
    [
        ("draft", [False, False, True]),
        ("running", [True, False, True]),
        ("paused", [False, True, True]),
        ("finished", [False, False, False]),
    ],
)
def test_pause_resume_and_cancel_depend_on_the_state(state, offered):
    card = ManageCard(Tournament(state=state))
    assert [bool(card.pause), card.can_resume, bool(card.cancel)] == offered


@pytest.mark.parametrize(
    ("published", "count", "verb", "offered"),
    [
        ([False, False], "None", "has", [True, False]),
        ([True, False], "1", "has", [True, True]),
        ([True, True], "2", "have", [False, True]),
    ],
)
def test_source_code_can_be_published_until_all_of_it_is(published, count, verb, offered):
    card = SourceCodeCard(Tournament(state="finished"), published)
    assert card.status == f"{count} of the submissions in this tournament {verb} been published."
    assert [bool(card.publish), card.can_unpublish] == offered
