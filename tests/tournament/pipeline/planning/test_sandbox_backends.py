"""Tests for choosing where a tournament's agents run (its backend), such as the WebAssembly
sandbox.

They cover the choices offered, the runtime versions pinned at the start, and which submissions may
play.
"""

from __future__ import annotations

import json

import pytest
from django.urls import reverse

from pacman_engine import ENGINE_VERSION
from pacman_engine.rules import RULES_VERSION
from pymw_bridge.interpreter.constants import WASMTIME
from tests.tournament.factories import add_agent, make_teams, make_tournament
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tests.tournament.queries import playing_agents
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.tournaments.test_manage_views import form_data
from tournament.core import sandbox_backends
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Match, Tournament
from tournament.pipeline import job_controls
from tournament.pipeline.errors import CannotStart
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament

pytestmark = pytest.mark.django_db
CREATE = "/tournaments/new/"


def draft_of(teams, backend="wasm", **fields):
    return create_tournament(course=FIRST,
        name="Cup", actor=None, teams=teams, layouts=["glowworm", "fireflies"], length=12,
        backend=backend, **fields,
    )  # fmt: skip


@pytest.fixture
def trusted(settings, monkeypatch):
    """Configure a server that allows the native backend and has all its isolation layers."""
    settings.NATIVE_TRUSTED = True
    complete = {"native": sandbox_backends.BackendStatus("native", "")}
    real = sandbox_backends.backend_status
    monkeypatch.setattr(
        sandbox_backends, "backend_status", lambda name: complete.get(name) or real(name)
    )


@pytest.fixture
def native_only():
    """Return a team whose only submission needs a module that the sandbox lacks."""
    (team,) = make_teams(1, "Numbers")
    Agent.objects.filter(team=team).update(native_only=True)
    return team


def test_the_start_pins_image_wasmtime_engine_and_rules(runtime_image):
    tournament = started_tournament(make_teams(2), length=12)
    tournament.refresh_from_db()
    assert (tournament.image, tournament.wasmtime) == (runtime_image.sha256, WASMTIME)
    assert (tournament.engine_version, tournament.rules_version) == (ENGINE_VERSION, RULES_VERSION)
    spec = tournament.jobs.get().spec
    assert spec["backend"] == "wasm"
    assert spec["runtime"] == {"image": runtime_image.sha256, "wasmtime": WASMTIME}


def test_the_time_limits_in_the_form_apply_to_every_job(client_of, ada):
    make_teams(2)
    browser = client_of(ada)
    data = form_data(field="chosen", teams=[team.pk for team in make_teams(2)], startup=2.5)
    data |= {"move": 0.5, "warning": 0.25, "warnings": 7, "total": 30}
    browser.post(CREATE, data)
    tournament = Tournament.objects.get()
    browser.post(reverse("tournaments:control", args=[tournament.slug, "start"]))
    limits = tournament.jobs.get().spec["limits"]
    asked = {"startup": 2.5, "move": 0.5, "warning": 0.25, "warnings": 7, "total": 30}
    assert asked.items() <= limits.items()


def test_starting_without_an_image_fails_and_names_the_build_command(monkeypatch, tmp_path):
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path))
    draft = draft_of(make_teams(2))
    with pytest.raises(CannotStart, match="python -m pacman_engine image build"):
        start_tournament(tournament=draft, actor=None)
    assert not list(tmp_path.glob("*.wasm"))
    draft.refresh_from_db()
    assert draft.state == "draft"


def test_a_native_only_submission_is_excluded_and_reported(client_of, ada, native_only):
    teams = make_teams(2)
    tournament = draft_of([*teams, native_only])
    assert [agent.team for agent in playing_agents(tournament)] == teams
    page = client_of(ada).get(tournament.get_absolute_url()).text
    assert "1 team has submitted code that needs a Python package" in page


def test_an_older_compatible_submission_plays_instead():
    teams = make_teams(2)
    add_agent(teams[0])
    Agent.objects.filter(team=teams[0], version=2).update(native_only=True)
    versions = {agent.team: agent.version for agent in playing_agents(draft_of(teams))}
    assert versions == {teams[0]: 1, teams[1]: 1}


def test_a_native_tournament_accepts_all_submissions(client_of, ada, trusted, native_only):
    teams = make_teams(1)
    tournament = draft_of([*teams, native_only], backend="native")
    assert len(playing_agents(tournament)) == 2
    page = client_of(ada).get(tournament.get_absolute_url()).text
    assert "needs a Python package" not in page
    assert "native only" in page


def test_the_form_counts_agents_that_need_a_native_tournament(client_of, ada, bobs_team, eves_team):
    add_agent(bobs_team)
    add_agent(eves_team)
    Agent.objects.update(native_only=True)
    page = client_of(ada).get(CREATE).text
    assert "2 teams have submitted code that needs a Python package" in page
    assert "most recent compatible submission" in page


def test_native_tournaments_are_not_offered_on_a_server_that_is_not_trusted(client_of, ada):
    browser = client_of(ada)
    page = browser.get(CREATE).text
    assert 'value="wasm"' in page
    assert 'value="native"' not in page
    assert "Native" not in page
    refused = browser.post(CREATE, form_data(backend="native"))
    assert refused.status_code == 422
    assert refused.context["form"].has_error("backend", "invalid_choice")
    assert not Tournament.objects.exists()


def test_the_form_names_a_missing_isolation_layer(client_of, ada, settings, monkeypatch):
    settings.NATIVE_TRUSTED = True
    monkeypatch.setattr(sandbox_backends, "missing_native_layers", lambda: ["bubblewrap"])
    page = client_of(ada).get(f"{make_tournament().get_absolute_url()}settings/").text
    assert "operator: The native backend requires bubblewrap." in page
    assert 'value="native"' not in page


def test_a_trusted_and_complete_server_offers_native_tournaments(
    client_of, ada, trusted, bobs_team
):
    browser = client_of(ada)
    url = browser.post(CREATE, form_data(backend="native"))["Location"]
    assert 'type="radio" name="backend" value="native"' in browser.get(f"{url}settings/").text
    assert Tournament.objects.get().backend == "native"


def test_light_isolation_is_offered_only_if_it_is_configured(
    client_of, ada, settings, light_isolation
):
    assert 'value="process"' not in client_of(ada).get(CREATE).text
    settings.SANDBOX = "process"
    assert 'value="process"' in client_of(ada).get(CREATE).text


def test_the_form_shows_the_worst_case_duration_of_its_values(client_of, ada):
    browser = client_of(ada)
    teams = [team.pk for team in make_teams(3)]
    page = browser.get(CREATE).text
    assert HtmlChecker(page).faults == []
    assert ">0.0 CPU hours" in page
    data = form_data(field="chosen", teams=teams, length=1200, layouts=[])
    page = browser.post(CREATE, data).text
    # Three jobs, each with three matches of four agents. Each agent has 15 s plus 900 s.
    assert ">9.2 CPU hours" in page
    assert "for 3 pairings" in page


def test_invalid_time_limits_expand_their_section_of_the_form(client_of, ada):
    browser = client_of(ada)
    assert 'id="id_total"' not in browser.get(CREATE).text
    assert 'id="game" open' in browser.post(CREATE, form_data(total=0)).text


# --- Fuel usage and evidence ---


@pytest.fixture
def played(bobs_team, eves_team):
    """Return a job between bob's and eve's teams that was played in the sandbox."""
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=40)
    job = tournament.jobs.get()
    for entry, team in ((job.first, bobs_team), (job.second, eves_team)):
        entry.team = team
        entry.save()
    run_master(workers=1)
    return tournament.jobs.get()


@pytest.mark.django_db(transaction=True)
def test_fuel_usage_is_stored_and_shown_to_its_own_team_and_staff(
    played, anonymous, client_of, bob, ada, django_assert_max_num_queries
):
    for match in Match.objects.all():
        assert {"total", "largest", "largest_move"} == set(match.fuel["red"])
        assert match.fuel["red"]["total"] > match.fuel["red"]["largest"] > 0
    url = reverse("tournaments:job", args=[played.pk])
    pages = {name: client.get(url).text for name, client in (
        ("nobody", anonymous), ("bob", client_of(bob)), ("ada", client_of(ada)))}  # fmt: skip
    plots = {name: page.count('class="plot time-plot"') for name, page in pages.items()}
    assert plots == {"nobody": 0, "bob": 3, "ada": 6}
    assert all(HtmlChecker(page).faults == [] for page in pages.values())
    assert "output of Night Owls</h2>" in pages["bob"]
    assert "Early Birds</h2>" not in pages["bob"]
    assert all(len(page.encode()) < 150_000 for page in pages.values())
    client = client_of(ada)
    with django_assert_max_num_queries(12):
        client.get(url)


@pytest.mark.django_db(transaction=True)
def test_the_evidence_of_a_match_is_public(played, anonymous, runtime_image):
    page = anonymous.get(reverse("tournaments:job", args=[played.pk])).text
    match = played.matches.first()
    assert match.digest in page
    assert match.evidence_digest in page
    assert f"/runtime/#{runtime_image.sha256}" in page
    assert WASMTIME in page
    assert f"wasmtime {WASMTIME}" not in page, "the fuel table is not the installed release"
    response = anonymous.get(f"/tournaments/{played.tournament.slug}/matches.json")
    document = json.loads(b"".join(response.streaming_content))
    assert document["image"] == runtime_image.sha256
    assert document["matches"][0]["red_fuel"] == match.fuel["red"]["total"]


@pytest.mark.django_db(transaction=True)
def test_the_same_tournament_played_twice_has_the_same_evidence(played):
    before = list(Match.objects.values_list("number", "evidence_digest", "fuel"))
    job_controls.requeue(job=played, actor=None)
    run_master(workers=2)
    assert list(Match.objects.values_list("number", "evidence_digest", "fuel")) == before
