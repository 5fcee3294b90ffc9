"""Tests that the pages and the API share the defaults that protect results."""

import pytest
from django.utils import timezone

from tests.tournament.factories import playing_teams
from tests.tournament.page_forms import visit
from tests.tournament.simulated_term import HOUR, play_quickly, play_to_completion
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.grades import grading_services
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.pipeline import controls
from tournament.pipeline.planning.start import start_tournament
from tournament.results.standings.models import TournamentTotals

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image", "clock")]
WEEKLY = {"weekdays": ["thursday"], "last_day": "2026-12-01"}
MARKS = {"participation": 40, "rank": 60}


@pytest.fixture
def call(ada):
    def call(path, method="post", **body):
        answer = getattr(api_client(ada), method)(API + path, body, "application/json")
        assert answer.status_code < 300, answer.text
        return answer.json()

    return call


@pytest.fixture
def create(call, ada, client_of):
    """Return a function that creates a tournament or league, and returns its path in the API."""

    def create(way, repeats, name="Cup", is_chosen=False):
        if way == "api":
            chosen = {"results": "public"} if is_chosen else {}
            kind, dates = ("series", WEEKLY) if repeats else ("tournaments", {})
            call(f"/courses/first/{kind}", name=name, **dates, **chosen)
        else:
            page = visit(client_of(ada), "/tournaments/new/" + "?preset=league" * repeats)
            page.press("Create", name=name, **{"release": "now"} if is_chosen else {})
        if repeats:
            return f"/series/{Series.objects.get(name=name).pk}"
        return f"/tournaments/{name.lower()}"

    return create


def hidden():
    return {one.is_hidden for one in Tournament.objects.all()}


@pytest.mark.database
@pytest.mark.parametrize("is_chosen", [False, True])
@pytest.mark.parametrize("repeats", [False, True])
@pytest.mark.parametrize("way", ["page", "api"])
def test_grading_hides_results_unless_staff_chose_to_show_them(
    create, call, way, repeats, is_chosen
):
    path = create(way, repeats, is_chosen=is_chosen)
    assert hidden() == {False}
    call(f"{path}/gradings", marks=MARKS)
    assert hidden() == {not is_chosen}
    assert call(path, "get")["results"] == ("public" if is_chosen else "hidden")


@pytest.mark.parametrize("repeats", [False, True])
@pytest.mark.parametrize(("change", "is_hidden"), [({}, True), ({"release": "now"}, False)])
def test_the_default_survives_an_edit(create, call, ada, client_of, repeats, change, is_hidden):
    path = create("page", repeats)
    source = Series.objects.get() if repeats else Tournament.objects.get()
    visit(client_of(ada), f"{source.get_absolute_url()}settings/").press("^Save", **change)
    call(f"{path}/gradings", marks=MARKS)
    assert hidden() == {is_hidden}


@pytest.mark.parametrize(("change", "is_hidden"), [({"rounds": 2}, 1), ({"results": "public"}, 0)])
def test_the_default_survives_a_patch(create, call, change, is_hidden):
    path = create("api", True)
    call(path, "patch", **change)
    call(f"{path}/gradings", marks=MARKS)
    assert hidden() == {is_hidden}
    assert call(path, "patch", results=None)["results"] == "hidden"


def test_grading_one_run_hides_only_that_run(create, call):
    path = create("api", True)
    call(f"/tournaments/{Tournament.objects.get().slug}/gradings", marks=MARKS)
    assert (hidden(), call(path, "get")["results"]) == ({True}, "public")


@pytest.mark.database
@pytest.mark.parametrize("repeats", [False, True])
@pytest.mark.parametrize(
    ("is_finished", "late_hours", "is_hidden"),
    [(False, 0, True), (True, 24, True), (True, 0, False)],
)
def test_grading_after_the_start_hides_results_while_more_can_come_in(
    call, clock, repeats, is_finished, late_hours, is_hidden
):
    playing_teams(2)
    kind, dates = (
        ("series", WEEKLY) if repeats else ("tournaments", {"deadline": "2026-11-10T12:00"})
    )
    made = call(f"/courses/first/{kind}", name="Cup", late_hours=late_hours, **dates)
    path, run = f"/{kind}/{made['id' if repeats else 'slug']}", Tournament.objects.get()
    clock.shift(run.submissions_close_at - timezone.now() + HOUR)
    start_tournament(tournament=run, actor=None)
    if is_finished:
        play_to_completion(play_quickly)
    call(f"{path}/gradings", marks=MARKS, confirm=True)
    run.refresh_from_db()
    assert run.is_hidden == is_hidden
    assert TournamentTotals.objects.exists() == (not is_hidden)


@pytest.mark.parametrize("is_chosen", [False, True])
def test_staff_learn_that_marks_hid_a_running_tournament_unless_they_chose_to_show_it(
    create, call, ada, client_of, is_chosen
):
    playing_teams(2)
    call(f"{create('api', False)}/start")
    if is_chosen:
        controls.set_visibility(tournament=Tournament.objects.get(), actor=ada)
    page = visit(client_of(ada), "/tournaments/cup/grades/").press("^Save")
    assert hidden() == {not is_chosen}
    assert ("Cup are now hidden" in page.text) == (not is_chosen)


def test_editing_the_marks_does_not_hide_a_run_that_staff_released(create, call, ada):
    playing_teams(2)
    create("api", True)
    run = start_tournament(tournament=Tournament.objects.get(), actor=None, confirmed=True)
    call(f"/tournaments/{run.slug}/gradings", marks=MARKS)
    assert Tournament.objects.get(pk=run.pk).is_hidden
    controls.set_visibility(tournament=run, actor=ada)
    grading_services.save(grading=run.gradings.get(), name="Week 1")
    assert not Tournament.objects.get(pk=run.pk).is_hidden


@pytest.mark.parametrize(
    ("sources", "chosen"),
    [
        ([], None),
        (["league"], 0),
        (["league", "league"], None),
        (["once"], None),
        (["league", "graded league", "graded once"], 1),
        (["league", "once", "graded once"], 2),
        (["league", "graded once", "graded once"], None),
    ],
)
def test_a_final_is_hidden_and_seeded_by_what_is_graded(
    create, call, ada, client_of, sources, chosen
):
    keys = []
    for number, kind in enumerate(sources):
        path = create("api", "league" in kind, f"Source{number}")
        keys.append(season_key(path.split("/")[2]) if "league" in kind else path.split("/")[2])
        if "graded" in kind:
            call(f"{path}/gradings", marks=MARKS)
    visit(client_of(ada), "/tournaments/new/?preset=final").press("Create")
    call("/courses/first/tournaments", name="Other", format="knockout")
    finals = Tournament.objects.filter(system="knockout")
    source = "" if chosen is None else keys[chosen]
    assert [(one.seeded_from, one.is_hidden) for one in finals] == [(source, True)] * 2


def test_a_script_can_still_choose_the_leaderboard_and_public_results(create, call):
    create("api", True)
    call(
        "/courses/first/tournaments", name="F", format="knockout", seeded_from="", results="public"
    )
    final = Tournament.objects.get(slug="f")
    assert (final.seeded_from, final.is_hidden) == ("", False)


@pytest.mark.parametrize("way", ["page", "api", "chosen"])
@pytest.mark.parametrize(("closes", "follows"), [("2026-11-01", True), ("2026-11-20", False)])
def test_seeds_that_nobody_chose_follow_a_later_qualifier(
    create, call, ada, client_of, way, closes, follows
):
    league, deadline = season_key(create("api", True).split("/")[2]), "2026-11-10T12:00"
    if way == "page":
        page = visit(client_of(ada), "/tournaments/new/?preset=final")
        page.press("Create", submissions_close_at=deadline)
        visit(client_of(ada), "/tournaments/final/settings/").press("^Save", top=4)
    else:
        chosen = {"seeded_from": league} if way == "chosen" else {}
        call(
            "/courses/first/tournaments",
            name="Final",
            format="knockout",
            deadline=deadline,
            **chosen,
        )
    call("/courses/first/tournaments", name="Qualifier", deadline=f"{closes}T12:00")
    call("/tournaments/qualifier/gradings", marks=MARKS)
    expected = "qualifier" if follows and way != "chosen" else league
    assert Tournament.objects.get(slug="final").seeded_from == expected
