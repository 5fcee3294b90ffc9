"""Who may compute a tournament: chosen in its form, said on its pages."""

from __future__ import annotations

import pytest
from django.utils import timezone

from tests.tournament.factories import make_tournament
from tournament.domain.tournaments.labels import CHOICES, LEADS, who_computes
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.volunteers.jobs.terms import reach_of
from tournament.web.tournaments.forms import TournamentForm

pytestmark = pytest.mark.django_db


def data_of(form, **fields):
    initial = {name: form[name].value() for name in form.fields}
    return {k: v for k, v in initial.items() if v not in (None, False)} | fields


def test_every_choice_has_words():
    assert set(CHOICES) == set(LEADS) == set(ComputedBy)


@pytest.mark.parametrize("choice", ComputedBy)
def test_the_form_keeps_who_may_compute(choice, settings, client_of, ada):
    settings.PYMW_INTERFACE = "official" if choice == ComputedBy.PROJECT else "boinc"
    data = data_of(TournamentForm(), name="Moon cup", computed_by=choice)
    client_of(ada).post("/tournaments/new/", data)
    draft = Tournament.objects.get()
    assert draft.computed_by == choice
    assert TournamentForm(tournament=draft)["computed_by"].value() == choice


def test_without_volunteers_the_field_is_explained_away_and_nothing_changes(
    settings, client_of, ada
):
    settings.PYMW_INTERFACE = "multicore"
    page = client_of(ada).get("/tournaments/new/").content.decode()
    assert 'name="computed_by"' not in page
    assert "own servers" in page
    draft = make_tournament("Moon cup", computed_by="trusted", layouts=["glowworm", "fireflies"])
    data = data_of(TournamentForm(tournament=draft), length=80)
    client_of(ada).post(f"/tournaments/{draft.slug}/edit/", data)
    draft.refresh_from_db()
    assert (draft.length, draft.computed_by) == (80, "trusted")


def test_a_tournament_says_who_plays_it(settings, anonymous):
    settings.PYMW_INTERFACE = "fallback"
    cup = make_tournament(state=TournamentState.RUNNING, computed_by="volunteers")
    assert LEADS[ComputedBy.VOLUNTEERS] in anonymous.get(cup.get_absolute_url()).content.decode()
    settings.PYMW_INTERFACE = "multicore"
    page = anonymous.get(cup.get_absolute_url()).content.decode()
    assert not any(lead in page for lead in LEADS.values())


def test_a_plan_does_not_guess_how_many_hosts_will_help(settings, client_of, ada):
    cup = make_tournament(computed_by="volunteers")
    for interface, guesses in (("fallback", True), ("multicore", False)):
        settings.PYMW_INTERFACE = interface
        page = client_of(ada).get(cup.get_absolute_url()).content.decode()
        assert "estimated time" in page
        assert ("on this server alone" in page) is guesses


@pytest.mark.parametrize("backend", ["native", "process"])
def test_only_the_sandbox_leaves_the_server(backend, settings):
    settings.PYMW_INTERFACE = "boinc"
    cup = Tournament(backend=backend, computed_by=ComputedBy.VOLUNTEERS)
    assert who_computes(cup) == ComputedBy.SERVER


def test_an_official_project_gets_only_what_an_instructor_gave_it(settings, client_of, ada):
    settings.PYMW_INTERFACE = "official"
    page = client_of(ada).get("/tournaments/new/").content.decode()
    assert "members can read and keep" in page
    assert TournamentForm()["computed_by"].value() == ComputedBy.SERVER
    for choice in ComputedBy:
        cup = Tournament(backend="wasm", computed_by=choice)
        there = choice == ComputedBy.PROJECT
        assert who_computes(cup) == (ComputedBy.PROJECT if there else ComputedBy.SERVER)
        assert (reach_of(cup, timezone.now()) is not None) is there


def test_what_was_meant_for_an_official_project_goes_to_no_volunteers(settings):
    settings.PYMW_INTERFACE = "boinc"
    cup = Tournament(backend="wasm", computed_by=ComputedBy.PROJECT)
    assert who_computes(cup) == ComputedBy.SERVER
    assert reach_of(cup, timezone.now()) is None
    assert TournamentForm(tournament=make_tournament(computed_by="project"))["computed_by"].value()
