"""Tests of a knockout's form, pages, previews, exports and API, and of its reveal."""

import csv
import io
import json
import re

import pytest

from tests.tournament.built_once import built_once
from tests.tournament.factories import make_teams
from tests.tournament.knockouts import job_between, play_knockout, qualifier, started_knockout
from tests.tournament.simulated_term import ONCE_FORM
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.static_report.reports import broken_links, store_replays
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.bracket import DRAW_RULE
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline import job_controls
from tournament.web.static_report.report import write_report

CUP = "/tournaments/tiny-cup/"
REVEAL = f"{CUP}projector/reveal/"


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def cup(rivals):
    """Return a finished, hidden knockout: Night Owls, Early Birds and two more teams."""
    tournament = started_knockout([*rivals, *make_teams(2)], third_place=True, shown_until=HIDDEN)
    play_knockout()
    tournament.refresh_from_db()
    return tournament


def results_on(page):
    return page.text.count("data-won")


def version_of(staff):
    return re.search(r'data-version="(\w+)"', staff.get(f"{CUP}projector/").text)[1]


def test_the_form_creates_a_draft_that_shows_its_seeds_and_rule(staff, rivals):
    teams = [*rivals, *make_teams(1)]
    source = qualifier(teams)
    knockout = {"system": "knockout", "seeded_from": source.slug, "top": "2", "rounds": 5}
    knockout |= {"field": "chosen", "teams": [team.pk for team in teams]}
    page = staff.post("/tournaments/new/", ONCE_FORM | knockout, follow=True).text
    assert re.findall(r"Seed (\d)</span> <a[^>]*>([^<]+)", page) == [
        ("1", "Night Owls"),
        ("2", "Early Birds"),
    ]
    assert DRAW_RULE in page
    assert "not among the highest seeds" in page


def test_the_form_ignores_the_hidden_fields_of_a_knockout(staff, rivals):
    staff.post("/tournaments/new/", ONCE_FORM | {"top": "8", "third_place": "on"})
    assert Tournament.objects.values_list("top", "third_place").get() == (None, False)


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({"format": "knockout", "top": 4, "third_place": True}, None),
        ({"top": 4}, "top"),
        ({"format": "knockout", "top": 1}, "top"),
        ({"format": "knockout", "rounds": 3}, "rounds"),
        ({"format": "knockout", "seeded_from": "nowhere"}, "seeded_from"),
    ],
)
def test_the_api_checks_a_knockouts_settings(ada, rivals, body, field):
    url = f"{API}/courses/first/tournaments"
    response = api_client(ada).post(url, {"name": "Cup", **body}, content_type="application/json")
    assert [one["field"] for one in response.json().get("errors", [])] == ([field] if field else [])
    assert Tournament.objects.filter(top=4, third_place=True).exists() == (field is None)


def test_staff_see_the_hidden_results_only_on_request(cup, staff):
    for query, results in (("", 0), ("?all", 4)):
        page = staff.get(CUP + query)
        feed = re.search(r'data-feed="([^"]+)"', page.text)[1]
        assert results_on(page) == results_on(staff.get(feed)) == results


def test_the_exports_and_the_api_have_the_bracket(cup, staff, ada):
    rows = list(csv.DictReader(io.StringIO(staff.get(f"{CUP}bracket.csv").getvalue().decode())))
    assert [(one["stage"], one["upper_seed"], one["lower_seed"]) for one in rows] == [
        ("Semi-final", "1", "4"),
        ("Semi-final", "2", "3"),
        ("Third place", "4", "3"),
        ("Final", "1", "2"),
    ]
    final = api_client(ada).get(f"{API}{CUP}bracket").json()["items"][-1]
    assert (final["winner"]["name"], final["upper_wins"], final["lower_wins"]) == (
        "Night Owls",
        2,
        1,
    )
    assert api_client(ada).get(f"{API}/tournaments/qualifier/bracket").json()["items"] == []


def test_the_static_report_has_the_bracket_and_the_projector_view(cup, tmp_path):
    Team.objects.filter(name="Night Owls").update(name="</script><b>")
    write_report(store_replays(cup).in_full(), tmp_path / "out")
    index, projector = (
        (tmp_path / "out" / one).read_text() for one in ("index.html", "projector.html")
    )
    assert broken_links(tmp_path / "out") == []
    assert index.count("data-won") == 4
    assert "</script><b>" not in index + projector
    assert "csrfmiddlewaretoken" not in projector
    assert len(json.loads((tmp_path / "out/bracket.json").read_text())["bracket"]) == 4


def test_corrections_and_removals_have_a_preview(cup, staff):
    job = job_between(cup, 2, 3)
    third = cup.entries.get(number=3).team
    assert (
        f"Final: {cup.entries.get(number=4).team} plays Early Birds"
        in staff.get(f"{CUP}teams/").text
    )
    assert f"Early Birds plays {third} in three further" in staff.get(job.get_absolute_url()).text
    ruling = {"ruling": "blue", "reason": "A fault"}
    preview = staff.post(f"/matches/{job.matches.first().pk}/ruling/", ruling).text
    assert f"Semi-final: {third} beats Early Birds" in preview
    assert f"Final: Night Owls plays {third}" in preview
    staff.post(f"{CUP}entries/1/out/", {"state": "withdrawn"})
    assert "Final: Night Owls beats Early Birds" in staff.get(f"{CUP}teams/").text


def test_the_projector_view_waits_for_the_end(rivals, staff):
    started_knockout(rivals, shown_until=HIDDEN)
    assert staff.get(f"{CUP}projector/")["Location"] == CUP


@pytest.mark.database
def test_students_follow_the_view_that_is_further_ahead(cup, staff, anonymous):
    version = version_of(staff)
    for count, seen in ((2, 2), (1, 2), (99, 4)):
        assert staff.post(REVEAL, {"count": count, "version": version}).json() == {"count": seen}
        assert results_on(anonymous.get(CUP)) == seen
    assert staff.post(REVEAL, {"count": "x", "version": version}).status_code == 422
    staff.post(REVEAL, {"hide": ""})
    assert results_on(anonymous.get(CUP)) == 0


def test_a_result_that_was_played_again_is_secret_again(cup, staff, anonymous):
    everything = {"count": 4, "version": version_of(staff)}
    staff.post(REVEAL, everything)
    job_controls.requeue(job=job_between(cup, 1, 2), actor=None, new_seeds=True)
    play_knockout(max)
    assert staff.post(REVEAL, everything).status_code == 409
    assert results_on(anonymous.get(CUP)) == 3


def test_the_last_slide_releases_nothing_while_a_pairing_is_played_again(cup, staff, anonymous):
    job_controls.requeue(job=job_between(cup, 1, 2), actor=None, new_seeds=True)
    assert staff.post(REVEAL, {"release": ""}).status_code == 409
    assert results_on(anonymous.get(CUP)) == 0


def test_the_last_slide_releases_everything_until_it_is_hidden_again(cup, staff, anonymous):
    staff.post(REVEAL, {"count": 1, "version": version_of(staff)})
    for _ in range(2):
        assert staff.post(REVEAL, {"release": ""}).status_code == 200
    page = anonymous.get(CUP)
    assert (results_on(page), "data-feed" in page.text, "Winner" in page.text) == (4, False, True)
    staff.post(f"{CUP}results/", {"results": "hidden"})
    assert results_on(anonymous.get(CUP)) == 0
