"""Tests for creating, starting and publishing tournaments and for extensions, through the API."""

from datetime import timedelta

import pytest
from django.forms import model_to_dict
from django.utils import timezone

from pacman_engine.cli.site.status import _describe_deadline
from tests.tournament.factories import add_agent, make_played_tournament, make_teams
from tests.tournament.simulated_term import notifications_of, utc
from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.domain.agents.models import Check, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, Extension, Tournament

pytestmark = pytest.mark.django_db
CUP = "/tournaments/cup"


@pytest.fixture
def staff(ada):
    Course.objects.update(time_zone="Europe/Berlin")
    return api_client(ada)


def post(client, path, **body):
    return client.post(API + path, body, "application/json")


def create(client, **settings):
    return post(client, "/courses/first/tournaments", **{"name": "Cup", **settings})


def invalid_fields(response):
    assert problem_of(response) == (422, "invalid")
    return {one["field"] for one in response.json()["errors"]}


def events(action):
    return list(Tournament.objects.get().events.filter(action=action).values_list("actor"))


def test_omitted_settings_get_the_defaults_of_the_page(staff, ada, client_of):
    response = create(staff)
    assert (response.status_code, response.json()["state"]) == (201, "draft")
    assert events("create") == [(ada.pk,)]
    browser = client_of(ada)
    form = browser.get("/tournaments/new/").context["form"]
    shown = {field.name: field.value() for field in form if field.value() is not None}
    browser.post("/tournaments/new/", shown | {"name": "Other"})
    from_page, from_api = (
        model_to_dict(one, exclude=["id", "name", "slug"]) for one in Tournament.objects.all()
    )
    assert from_api == from_page


def test_settings_are_stored(staff, clock):
    teams = make_teams(3)
    response = create(
        staff,
        deadline="2026-11-02T23:59",
        starts_automatically=True,
        teams=[team.slug for team in teams[:2]],
        format="swiss",
        rounds=2,
        rules="classic",
        layouts=[],
        maze_seeds=[7, 42],
        length=300,
        limits={"move": 2, "warning": 1.125},
        results="frozen",
        frozen_at="2026-11-03T10:00Z",
        public_at="2026-11-04T10:00:30+05:30",
        is_rated=False,
    )
    assert response.status_code == 201, response.json()
    one = Tournament.objects.get()
    assert (one.system, one.rounds, one.rules, one.length) == ("swiss", 2, "classic", 300)
    assert (one.starts_itself, one.counts, one.all_ready) == (True, False, False)
    assert (list(one.teams.all()), one.layouts) == (teams[:2], ["RANDOM7", "RANDOM42"])
    assert (one.limits["move"], one.limits["warning"]) == (2, 1.125)
    assert (one.shown_until, one.public_at) == (utc("2026-11-03 10:00"), utc("2026-11-04 04:30:30"))


@pytest.mark.parametrize(
    ("deadline", "stored"),
    [
        ("2026-10-24T23:59", "2026-10-24 21:59"),
        ("2026-10-25 23:59:59.5", "2026-10-25 22:59"),
        ("2026-10-25T02:30:00+01:00", "2026-10-25 01:30"),
        ("2026-10-25t02:30:00z", "2026-10-25 02:30"),
    ],
)
def test_a_time_without_an_offset_is_in_the_course_time_zone(staff, clock, deadline, stored):
    create(staff, deadline=deadline)
    assert Tournament.objects.get().submissions_close_at == utc(stored)


def test_invalid_settings_are_named_as_in_the_request(staff, clock, bobs_team):
    ready = make_teams(1)[0].slug
    times = ["2026-10-25T02:30", "2027-03-28T02:30", "2026-11-02", "2026-02-30T10:00", 1800000000]
    times += ["0001-01-01T00:00+10:00", "9999-12-31T23:59-10:00", "2026-11-02T10:00+99:00"]
    cases = [
        *(({"deadline": one}, "deadline") for one in times),
        *(({"name": one}, "name") for one in ("", "a\0", "a\ud800", "x" * 61)),
        ({"starts_automatically": True}, "deadline"),
        ({"format": "groups", "group_size": 3, "finalists": 3}, "finalists"),
        ({"format": "baselines", "baselines": []}, "format"),
        ({"length": 10**30}, "length"),
        ({"rounds": True}, "rounds"),
        ({"limits": {"move": 0.5}}, "limits.warning"),
        ({"limits": {"total": float("nan")}}, "limits.total"),
        ({"layouts": ["nowhere\ud800"]}, "layouts.0"),
        ({"layouts": ["nowhere\0"]}, "layouts"),
        ({"teams": ["nobody"]}, "teams"),
        ({"teams": [ready, bobs_team.slug]}, "teams"),
        ({"teams": []}, "teams"),
        ({"baselines": [ready]}, "baselines"),
        ({"public_at": "2026-11-02T10:00"}, "public_at"),
        ({"results": "hidden", "frozen_at": "2026-11-02T10:00"}, "frozen_at"),
        ({"colour": "red"}, "colour"),
    ]
    for settings, field in cases:
        assert invalid_fields(create(staff, **settings)) == {field}, settings
    assert not Tournament.objects.exists()


def test_a_repeated_request_creates_no_second_tournament(staff):
    create(staff)
    assert invalid_fields(create(staff)) == {"name"}


def test_a_start_before_the_deadline_needs_confirmation(staff, clock, rivals, ada):
    create(staff, deadline="2026-10-23T12:00Z")
    clock.shift(timedelta(seconds=59))
    assert problem_of(post(staff, f"{CUP}/start")) == (409, "confirmation-required")
    assert Tournament.objects.get().state == "draft"
    assert post(staff, f"{CUP}/start", confirm=True).json()["state"] == "running"
    assert post(staff, f"{CUP}/start").json()["state"] == "running"
    assert events("start") == [(ada.pk,)]


def test_a_start_waits_for_checks_unless_told_otherwise(staff, rivals):
    Check.objects.create(agent=add_agent(rivals[0], state="checking"))
    create(staff)
    for _ in range(2):
        assert staff.generic("POST", f"{API}{CUP}/start").json()["state"] == "starting"
    assert post(staff, f"{CUP}/start", wait_for_checks=False).json()["state"] == "running"


def test_a_tournament_without_teams_or_a_cancelled_one_does_not_start(staff):
    create(staff)
    assert problem_of(post(staff, f"{CUP}/start")) == (409, "refused")
    for _ in range(2):
        assert post(staff, f"{CUP}/cancel").json()["state"] == "cancelled"
    assert problem_of(post(staff, f"{CUP}/start")) == (409, "refused")


def test_only_a_tournament_that_never_started_can_be_deleted(staff):
    create(staff)
    assert staff.delete(API + CUP).status_code == 204
    played = f"/tournaments/{make_played_tournament().slug}"
    assert problem_of(staff.delete(API + played)) == (409, "refused")
    assert problem_of(post(staff, f"{played}/cancel")) == (409, "refused")
    assert Tournament.objects.get().state == "finished"


def test_publishing_during_an_extension_needs_confirmation(staff, ada):
    played = make_played_tournament(name="Cup")
    Tournament.objects.update(shown_until=HIDDEN)
    played.extensions.create(team=Team.objects.first(), until=timezone.now() + timedelta(days=1))
    assert problem_of(post(staff, f"{CUP}/publish")) == (409, "confirmation-required")
    assert Tournament.objects.get().is_hidden
    assert post(staff, f"{CUP}/publish", confirm=True).json()["results"] == "public"
    assert post(staff, f"{CUP}/publish").json()["results"] == "public"
    assert [one.actor for one in played.events.all()] == [ada]


def extend(client, team, **fields):
    body = {"team": team.slug, "deadline": "2026-10-28T12:00", "reason": "Ill", **fields}
    return post(client, f"{CUP}/extensions", **body)


def test_an_extension_is_granted_replaced_and_revoked(staff, clock, bobs_team, bob, ada):
    create(staff, deadline="2026-10-26T12:00")
    assert extend(staff, bobs_team).status_code == 201
    assert notifications_of(bob)
    granted = extend(staff, bobs_team, deadline="2026-10-29T12:00", has_late_penalty=True).json()
    (listed,) = staff.get(f"{API}{CUP}/extensions").json()["items"]
    assert granted == {**listed, "warnings": []}
    stored = Extension.objects.get()
    assert (stored.until, stored.is_penalised) == (utc("2026-10-29 11:00"), True)
    url = f"{API}{CUP}/extensions/{bobs_team.slug}"
    assert staff.delete(url).status_code == 204
    assert problem_of(staff.delete(url)) == (404, "not-found")
    assert events("extend") == [(ada.pk,)] * 3


def test_an_extension_is_stored_in_hours(staff, clock, bobs_team):
    create(staff, deadline="2026-10-24T12:00")
    terms = {"team": bobs_team.slug, "reason": "Ill"}
    assert invalid_fields(post(staff, f"{CUP}/extensions", **terms)) == {"deadline"}
    assert post(staff, f"{CUP}/extensions", hours=48, **terms).json()["hours"] == 48
    assert Extension.objects.get().until == utc("2026-10-26 11:00")


def test_an_invalid_extension_is_rejected(staff, clock, bobs_team):
    create(staff, deadline="2026-10-26T12:00")
    assert invalid_fields(extend(staff, Team(slug="nobody"))) == {"team"}
    assert invalid_fields(extend(staff, bobs_team, reason=" ")) == {"reason"}
    assert invalid_fields(extend(staff, bobs_team, hours=24)) == {"hours"}
    assert invalid_fields(extend(staff, bobs_team, hours=0, deadline=None)) == {"hours"}
    assert invalid_fields(extend(staff, bobs_team, deadline="9999-01-01T00:00")) == {"deadline"}
    assert invalid_fields(extend(staff, bobs_team, deadline="")) == {"deadline"}
    assert problem_of(extend(staff, bobs_team, deadline="2026-10-25T12:00")) == (409, "refused")
    assert not Extension.objects.exists()


def test_an_extension_that_counts_for_all_needs_confirmation(staff, clock):
    make_played_tournament(name="Cup")
    team, *others = Team.objects.all()
    response = extend(staff, team, counts_for_all=True)
    assert problem_of(response) == (409, "confirmation-required")
    assert all(one.name in response.json()["detail"] for one in others)
    assert not Extension.objects.exists()
    assert extend(staff, team, counts_for_all=True, confirm=True).json()["counts_for_all"]


def test_a_late_team_that_cannot_enter_is_reported(staff, bobs_team):
    make_played_tournament(name="Cup")
    granted = extend(staff, bobs_team, deadline=None).json()
    assert granted["is_settled"]
    assert granted["warnings"] == [granted["note"]]
    assert problem_of(staff.delete(f"{API}{CUP}/extensions/{bobs_team.slug}")) == (409, "refused")


def test_a_late_window_reaches_students_in_the_keys_of_an_extension(clock, staff, rivals, bob):
    assert invalid_fields(create(staff, late_hours=24)) == {"late_hours"}
    window = {"late_hours": 24, "deadline": "2027-01-10T23:59", "results": "hidden"}
    assert invalid_fields(create(staff, format="knockout", **window)) == {"late_hours"}
    cup = create(staff, **window).json()
    (deadline,) = api_client(bob).get(f"{API}/courses/first/deadlines").json()["items"]
    assert deadline["deadline"] == cup["late_until"] == "2027-01-11T22:59:00Z"
    assert deadline["extension"]["is_late_window"]
    assert deadline["extension"]["penalty_after"] == cup["deadline"]
    line = _describe_deadline(deadline, {"time_zone": "Europe/Berlin"})
    assert line.index("10 Jan") < line.index("late until") < line.index("11 Jan")
    post(staff, f"{CUP}/start", confirm=True)
    assert "late window" in post(staff, f"{CUP}/publish").json()["detail"]
