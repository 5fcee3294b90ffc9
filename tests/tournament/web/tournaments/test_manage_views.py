"""Tests for the pages on which instructors create, edit and control tournaments."""

from __future__ import annotations

import re

import pytest
from django.urls import reverse

from pacman_engine.layout import layout_names
from tests.tournament.factories import add_agent, enter_teams, make_teams, make_tournament
from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

pytestmark = pytest.mark.django_db


def page_of(tournament, name):
    return reverse(f"tournaments:{name}", args=[tournament.slug])


def form_data(**changes):
    return {
        "name": "Summer league",
        "field": "all",
        "rules": "modern",
        "layouts": layout_names()[:2],
        "length": 40,
        "rounds": 1,
        "backend": "wasm",
        "startup": 15,
        "move": 3,
        "warning": 1,
        "warnings": 3,
        "total": 900,
        "counts": "on",
        **changes,
    }


def make_ready(*teams):
    for team in teams:
        add_agent(team)


def test_an_instructor_makes_a_draft_sees_its_plan_and_starts_it(
    client_of, ada, bobs_team, eves_team
):
    make_ready(bobs_team, eves_team)
    browser = client_of(ada)
    response = browser.post(reverse("tournaments:create"), form_data(rounds=2), follow=True)
    html = response.content.decode()
    assert "Ready to start" in html
    assert "Estimated time" in html
    tournament = Tournament.objects.get()
    assert (tournament.name_key, tournament.created_by, tournament.all_ready) == (
        "summer league",
        ada,
        True,
    )
    browser.post(reverse("tournaments:control", args=[tournament.slug, "start"]))
    tournament.refresh_from_db()
    assert tournament.state == TournamentState.RUNNING
    assert (tournament.entries.count(), tournament.jobs.count()) == (2, 2)


def test_only_chosen_teams_take_part(client_of, ada, bobs_team, eves_team):
    others = make_teams(2)
    make_ready(bobs_team, eves_team)
    chosen = [others[0].pk, bobs_team.pk]
    client_of(ada).post(reverse("tournaments:create"), form_data(field="chosen", teams=chosen))
    tournament = Tournament.objects.get()
    assert not tournament.all_ready
    assert set(tournament.teams.values_list("pk", flat=True)) == set(chosen)


def test_a_draft_can_be_edited_and_a_started_tournament_cannot(
    client_of, ada, bobs_team, eves_team
):
    make_ready(bobs_team, eves_team)
    browser = client_of(ada)
    browser.post(reverse("tournaments:create"), form_data())
    tournament = Tournament.objects.get()
    url = page_of(tournament, "edit")
    assert 'value="40"' in browser.get(url, follow=True).content.decode()
    browser.post(url, form_data(length=80, mazes="7"))
    tournament.refresh_from_db()
    assert tournament.length == 80
    assert tournament.layouts == [*layout_names()[:2], "RANDOM7"]
    browser.post(reverse("tournaments:control", args=[tournament.slug, "start"]))
    response = browser.post(url, form_data(length=120), follow=True)
    assert "no longer a draft" in response.content.decode()
    tournament.refresh_from_db()
    assert tournament.length == 80


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("name", ""),
        ("name", "\u200b\u200b"),
        ("name", "x" * 200),
        ("field", "some"),
        ("rules", "house"),
        ("layouts", []),
        ("layouts", ["../../etc/passwd", "meadow"]),
        ("mazes", "seven"),
        ("mazes", "-1"),
        ("mazes", "²"),
        ("mazes", ",".join(map(str, range(50)))),
        ("length", 0),
        ("length", 10**9),
        ("rounds", 0),
        ("rounds", 1000),
        ("startup", "nan"),
        ("move", "inf"),
        ("move", -1),
        ("warning", 30),
        ("warnings", 0),
        ("total", "much"),
        ("submissions_close_at", "tomorrow"),
    ],
)
def test_invalid_input_shows_errors_and_keeps_the_entered_values(client_of, ada, field, value):
    response = client_of(ada).post(reverse("tournaments:create"), form_data(**{field: value}))
    assert response.status_code == 422
    assert "errorlist" in response.content.decode()
    if field != "rules":
        assert "Summer league" in response.content.decode() or field == "name"
    assert not Tournament.objects.exists()


def test_at_least_two_teams_must_be_chosen(client_of, ada, bobs_team):
    make_ready(bobs_team)
    data = form_data(field="chosen", teams=[bobs_team.pk])
    response = client_of(ada).post(reverse("tournaments:create"), data)
    assert "at least two teams" in response.content.decode()


def test_two_tournaments_cannot_have_names_that_look_alike(client_of, ada):
    make_tournament("summer LEAGUE")
    response = client_of(ada).post(reverse("tournaments:create"), form_data())
    assert response.status_code == 422


def test_names_with_the_same_slug_get_unique_slugs(client_of, ada):
    for name in ("new", "New!", "ñ", "☃1"):
        client_of(ada).post(reverse("tournaments:create"), form_data(name=name))
    slugs = set(Tournament.objects.values_list("slug", flat=True))
    assert len(slugs) == 4
    assert "new" not in slugs


def test_starting_without_two_ready_agents_shows_an_error(client_of, ada):
    browser = client_of(ada)
    browser.post(reverse("tournaments:create"), form_data())
    tournament = Tournament.objects.get()
    url = reverse("tournaments:control", args=[tournament.slug, "start"])
    response = browser.post(url, follow=True)
    assert "at least two teams" in response.content.decode()
    assert not Job.objects.exists()


def test_a_draft_with_a_missing_layout_links_to_its_settings(client_of, ada):
    tournament = make_tournament(layouts=["meadow", "gone"], all_ready=False)
    tournament.teams.set(make_teams(2))
    url = reverse("tournaments:control", args=[tournament.slug, "start"])
    html = client_of(ada).post(url, follow=True).content.decode()
    assert "A layout could not be loaded" in html
    assert page_of(tournament, "settings") in html


def test_actions_on_a_cancelled_tournament_show_an_error(tournament, client_of, ada):
    browser = client_of(ada)
    cancel = reverse("tournaments:control", args=[tournament.slug, "cancel"])
    browser.post(cancel)
    for action in ("start", "pause", "resume", "cancel"):
        url = reverse("tournaments:control", args=[tournament.slug, action])
        response = browser.post(url, follow=True)
        assert response.status_code == 200
        assert "is “cancelled”" in response.content.decode()


def test_a_team_can_be_removed_and_reinstated(tournament, client_of, ada):
    browser = client_of(ada)
    entry = tournament.entries.first()
    out = reverse("tournaments:take_out", args=[tournament.slug, entry.number])
    browser.post(out, {"state": "disqualified", "reason": "copied"})
    entry.refresh_from_db()
    assert (entry.state, entry.reason) == (EntryState.DISQUALIFIED, "copied")
    assert "copied" in browser.get(f"{tournament.get_absolute_url()}teams/").content.decode()
    browser.post(reverse("tournaments:reinstate", args=[tournament.slug, entry.number]))
    entry.refresh_from_db()
    assert entry.is_active
    response = browser.post(out, {"state": "active"}, follow=True)
    assert "withdraw or disqualify" in response.content.decode()
    assert browser.post(out.replace(f"/{entry.number}/", "/99/")).status_code == 404


def test_the_rows_of_the_users_team_are_highlighted(tournament, client_of, bob, anonymous):
    url = tournament.get_absolute_url()
    assert 'class="is-own"' in client_of(bob).get(url).content.decode()
    assert 'class="is-own"' not in anonymous.get(url).content.decode()
    assert Membership.objects.filter(user=bob).exists()


def test_an_invalid_form_starts_with_links_to_its_errors(client_of, ada):
    response = client_of(ada).post("/tournaments/new/", {"name": "Cup", "mazes": "x"})
    html = response.content.decode()
    problems = html[html.index('id="problems"') : html.index("<section")]
    for name in ("length", "rounds", "mazes"):
        assert f'href="#id_{name}"' in problems
        assert f'id="id_{name}"' in html


def test_the_paused_badge_shows_no_time(anonymous):
    make_tournament(state=TournamentState.PAUSED)
    html = anonymous.get("/tournaments/spring-cup/").content.decode()
    pill = html[html.index('class="pill') :].partition("</span>")[0]
    assert "Paused" in pill
    assert "<time" not in pill


def test_the_teams_are_paginated(client_of, ada):
    enter_teams(make_tournament(state=TournamentState.RUNNING), make_teams(21))
    counts = [
        client_of(ada).get("/tournaments/spring-cup/teams/", {"page": n}).content.count(b"/out/")
        for n in (1, 2)
    ]
    assert counts == [20, 1]


def test_a_deadline_is_entered_and_shown_with_its_time_zone(client_of, ada, settings):
    settings.TIME_ZONE = "Europe/Warsaw"
    instructor = client_of(ada)
    assert "Europe/Warsaw" in instructor.get("/tournaments/new/").text
    for typed, read in (
        ("2027-01-31T23:59", "31 January 2027, 23:59 CET"),
        ("2027-07-31T23:59", "31 July 2027, 23:59 CEST"),
    ):
        draft = form_data(name=f"Cup {typed[:7]}", submissions_close_at=typed)
        assert read in instructor.post("/tournaments/new/", draft, follow=True).text


def test_every_time_of_day_on_a_page_names_its_zone(settings):
    dates = [
        (path.name, found)
        for path in (settings.BASE_DIR / "templates").rglob("*.html")
        for found in re.findall(r"date:['\"]([^'\"]*H:i[^'\"]*)", path.read_text("utf-8"))
    ]
    assert len(dates) > 5
    assert [date for date in dates if not date[1].endswith(" T")] == []
