"""Tests for a tournament's `computed_by` setting, which selects the computers that may run its
jobs.
"""

from __future__ import annotations

import pytest
from django.utils import timezone

from tests.tournament.factories import make_tournament
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.labels import (
    COMPUTED_BY_DESCRIPTIONS,
    COMPUTED_BY_PHRASES,
    effective_computed_by,
)
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.volunteers.jobs.workunit_terms import reach_of
from tournament.web.tournaments.forms import TournamentForm

pytestmark = pytest.mark.django_db


def data_of(form, **fields):
    initial = {name: form[name].value() for name in form.fields}
    return {k: v for k, v in initial.items() if v not in (None, False)} | fields


def test_every_choice_has_a_label_and_a_description():
    assert set(COMPUTED_BY_DESCRIPTIONS) == set(COMPUTED_BY_PHRASES) == set(ComputedBy)


@pytest.mark.parametrize("choice", ComputedBy)
def test_the_form_saves_computed_by(choice, settings, client_of, ada):
    settings.PYMW_INTERFACE = "official" if choice == ComputedBy.PROJECT else "boinc"
    data = data_of(TournamentForm(course=FIRST), name="Moon cup", computed_by=choice)
    client_of(ada).post("/tournaments/new/", data)
    draft = Tournament.objects.get()
    assert draft.computed_by == choice
    assert TournamentForm(tournament=draft, course=FIRST)["computed_by"].value() == choice


def test_without_volunteers_the_field_is_hidden_and_its_value_is_kept(settings, client_of, ada):
    settings.PYMW_INTERFACE = "multicore"
    page = client_of(ada).get("/tournaments/new/").content.decode()
    assert 'name="computed_by"' not in page
    draft = make_tournament("Moon cup", computed_by="trusted", layouts=["glowworm", "fireflies"])
    data = data_of(TournamentForm(tournament=draft, course=FIRST), length=80)
    client_of(ada).post(f"/tournaments/{draft.slug}/edit/", data)
    draft.refresh_from_db()
    assert (draft.length, draft.computed_by) == (80, "trusted")


def test_the_tournament_page_shows_who_computes_it(settings, anonymous):
    settings.PYMW_INTERFACE = "fallback"
    tournament = make_tournament(state=TournamentState.RUNNING, computed_by="volunteers")
    assert (
        COMPUTED_BY_PHRASES[ComputedBy.VOLUNTEERS]
        in anonymous.get(tournament.get_absolute_url()).content.decode()
    )
    settings.PYMW_INTERFACE = "multicore"
    page = anonymous.get(tournament.get_absolute_url()).content.decode()
    assert not any(lead in page for lead in COMPUTED_BY_PHRASES.values())


def test_the_time_estimate_assumes_no_volunteer_hosts(settings, client_of, ada, rivals):
    tournament = make_tournament(computed_by="volunteers", all_ready=True)
    for interface, guesses in (("fallback", True), ("multicore", False)):
        settings.PYMW_INTERFACE = interface
        page = client_of(ada).get(tournament.get_absolute_url()).content.decode()
        assert "Estimated time" in page
        assert ("on this server alone" in page) is guesses


@pytest.mark.parametrize("backend", ["native", "process"])
def test_backends_other_than_wasm_run_only_on_the_server(backend, settings):
    settings.PYMW_INTERFACE = "boinc"
    tournament = Tournament(backend=backend, computed_by=ComputedBy.VOLUNTEERS)
    assert effective_computed_by(tournament) == ComputedBy.SERVER


def test_an_official_project_gets_only_tournaments_assigned_to_it(settings, client_of, ada):
    settings.PYMW_INTERFACE = "official"
    page = client_of(ada).get(f"{make_tournament().get_absolute_url()}settings/").text
    assert "members can read and keep" in page
    assert TournamentForm(course=FIRST)["computed_by"].value() == ComputedBy.SERVER
    for choice in ComputedBy:
        tournament = Tournament(backend="wasm", computed_by=choice)
        is_project = choice == ComputedBy.PROJECT
        assert effective_computed_by(tournament) == (
            ComputedBy.PROJECT if is_project else ComputedBy.SERVER
        )
        assert (reach_of(tournament, timezone.now()) is not None) is is_project


def test_a_tournament_for_an_official_project_is_not_sent_to_volunteers(settings):
    settings.PYMW_INTERFACE = "boinc"
    tournament = Tournament(backend="wasm", computed_by=ComputedBy.PROJECT)
    assert effective_computed_by(tournament) == ComputedBy.SERVER
    assert reach_of(tournament, timezone.now()) is None
    assert TournamentForm(tournament=make_tournament(computed_by="project"), course=FIRST)[
        "computed_by"
    ].value()
