"""Tests that the API alone can run a graded term, and that it refuses bad input like the pages."""

import base64

import pytest

from tests.tournament.factories import add_agent
from tests.tournament.simulated_term import HOUR, make_baselines, play_to_completion, utc
from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.test_tournament_management import invalid_fields
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Check, Team

pytestmark = pytest.mark.django_db

COURSE = "/courses/first"
ROSTER = """Name,Email,Team
Ana Alt,ana@uni.example,Owls
Bo Berg,bo@uni.example,Owls
Cy Chen,cy@uni.example,Foxes
Di Dahl,di@uni.example,Hares
"""
LEAGUE = {
    "name": "League",
    "weekdays": ["monday"],
    "time": "18:00",
    "last_day": "2026-11-09",
    "format": "baselines",
    "results": "hidden",
}


class Script:
    """An instructor's program. Calling it sends a request that must succeed."""

    def __init__(self, user):
        self.client = api_client(user, "staff")

    def send(self, method, path, **body):
        send = getattr(self.client, method)
        if method == "get":
            return send(API + path, body)
        return send(API + path, body, content_type="application/json")

    def __call__(self, method, path, **body):
        response = self.send(method, path, **body)
        assert response.status_code < 300, response.content
        data = response.json() if response.content else {}
        return data.get("items", data)

    def import_roster(self, text):
        """Return the IDs of the course's people by name."""
        preview = self("post", f"{COURSE}/roster/preview", text=text)
        self("post", f"{COURSE}/roster", text=text, digest=preview["digest"])
        return {one["full_name"]: one["id"] for one in self("get", f"{COURSE}/people")}


@pytest.fixture
def api(clock, ada, settings):
    settings.API_REQUESTS_PER_MINUTE = 1_000
    return Script(ada)


@pytest.fixture
def league(api, runtime_image):
    body = LEAGUE | {"format": "round_robin", "length": 200, "publish_weekday": "friday"}
    return f"/series/{api('post', f'{COURSE}/series', **body)['id']}"


@pytest.mark.django_db(transaction=True)
def test_a_graded_term(api, clock, runtime_image):
    people = api.import_roster(ROSTER)
    api("put", f"/people/{people['Bo Berg']}/team", team="foxes")
    for team in Team.objects.all():  # the students submit
        Check.objects.create(agent=add_agent(team), state="done")
    (baseline,) = make_baselines(1)

    series = api("post", f"{COURSE}/series", **LEAGUE)
    days, path = [run["day"] for run in series["runs"]], f"/series/{series['id']}"
    assert days == ["2026-10-26", "2026-11-02", "2026-11-09"]
    marks = {"participation": 20, "thresholds": {baseline.slug: 80}}
    rules = {"marks": marks, "best_runs": 2, "late_penalty": 10, "late_penalty_cap": 15}
    league = api("post", f"{path}/gradings", **rules)["id"]
    api("post", f"{COURSE}/accommodations", student=people["Ana Alt"], hours=1, reason="Plan")
    late = {"team": "foxes", "deadline": "2026-11-05T18:00", "has_late_penalty": True}
    api("post", f"{path}/extensions", day=days[1], reason="Missed it", **late)

    clock.move_to(utc("2026-10-26 18:00") + 2 * HOUR)
    play_to_completion()
    clock.move_to(utc("2026-11-02 18:00") + 2 * HOUR)
    play_to_completion()
    clock.move_to(utc("2026-11-05 12:00"))  # three started days late
    Check.objects.create(agent=add_agent(Team.objects.get(slug="foxes")), state="done")
    assert problem_of(api.send("post", f"{path}/publish")) == (409, "confirmation-required")
    clock.move_to(utc("2026-11-05 19:00"))
    play_to_completion()
    runs = api("post", f"{path}/end")["runs"]
    assert [(run["state"], run["has_hidden_results"]) for run in runs] == [("finished", True)] * 2

    removals = f"/tournaments/{runs[0]['tournament']['slug']}/removals"
    api("post", removals, team="owls", state="withdrawn", all_runs=True)
    api("delete", f"{removals}/owls")
    api("post", removals, team="hares", state="disqualified", reason="Copied", all_runs=True)
    report = api("post", f"{COURSE}/manual-columns", name="Report", out_of=20)["id"]
    entries = f"/gradings/{report}/overrides"
    api("put", f"{entries}/teams/foxes", value=10)
    api("put", f"{entries}/students/{people['Di Dahl']}", value=20)
    api("put", f"{entries}/students/{people['Ana Alt']}", kind="excuse")
    adjustment = {"kind": "adjust", "value": -4.5, "comment": "Oral exam"}
    api("put", f"/gradings/{league}/overrides/students/{people['Cy Chen']}", **adjustment)
    weighted = api("put", f"{COURSE}/weights", weights={league: 3, report: 1})["gradings"]
    assert [one["weight"] for one in weighted] == [75, 25]

    assert problem_of(api.send("post", f"/gradings/{league}/publish")) == (409, "refused")
    assert not any(run["has_hidden_results"] for run in api("post", f"{path}/publish")["runs"])
    for grading in Grading.objects.all():
        api("post", f"/gradings/{grading.pk}/publish")
        calculated.refresh(grading)
    rows = api("get", f"{COURSE}/gradebook")
    assert all(grade["is_published"] for row in rows for grade in row["grades"])
    assert {row["student"]["full_name"]: row["total"]["value"] for row in rows} == {
        "Ana Alt": 100,
        "Bo Berg": 81.88,  # (100 + 85) / 2 in the league, and 10 of 20
        "Cy Chen": 78.5,
        "Di Dahl": 25,
    }


def test_a_roster_with_an_open_question_is_not_imported(api):
    text = "Name,Email\nAna Alt,ana@uni.example\nAnn Other,ana@uni.example\n"
    preview = api("post", f"{COURSE}/roster/preview", text=text)
    (question,) = preview["questions"]
    field = f"answers.{question['name']}"
    refused = api.send("post", f"{COURSE}/roster", text=text, digest=preview["digest"])
    assert invalid_fields(refused) == {field}
    wrong = {"text": text, "answers": {question["name"]: "perhaps"}}
    assert invalid_fields(api.send("post", f"{COURSE}/roster/preview", **wrong)) == {field}
    assert api("get", f"{COURSE}/people", search="ana@") == []
    answered = {"text": text, "answers": {question["name"]: next(iter(question["choices"]))}}
    digest = api("post", f"{COURSE}/roster/preview", **answered)["digest"]
    api("post", f"{COURSE}/roster", digest=digest, **answered)
    assert len(api("get", f"{COURSE}/people", search="ana@")) == 1


def test_the_columns_of_a_roster_can_be_chosen(api):
    preview = api("post", f"{COURSE}/roster/preview", text=ROSTER, columns=["name", "email", ""])
    assert (len(preview["people"]), preview["new_teams"]) == (4, [])


def test_a_roster_that_differs_from_its_preview_is_not_imported(api):
    digest = api("post", f"{COURSE}/roster/preview", text=ROSTER)["digest"]
    response = api.send("post", f"{COURSE}/roster", text=f"{ROSTER}Ed,ed@x.example,", digest=digest)
    assert problem_of(response) == (409, "refused")
    assert not Team.objects.exists()


def test_people_are_added_promoted_and_removed(api, bob):
    person = api("post", f"{COURSE}/people", account="bob", role="assistant")
    path = f"/people/{person['id']}"
    assert problem_of(api.send("post", f"{COURSE}/people", account="bob")) == (409, "refused")
    assert api("put", f"{path}/role", role="student")["role"] == "student"
    assert api("put", f"{path}/team", team=None, new_team="Larks")["team"]["slug"] == "larks"
    api("delete", path)
    assert [one["username"] for one in api("get", f"{COURSE}/people", has_left=True)] == ["bob"]


def test_changing_a_series_keeps_the_settings_that_are_omitted(api, league):
    before = Series.objects.values().get()
    api("patch", league, limits={"move": 5}, skipped_dates=["2026-11-02"])
    after = Series.objects.values().get()
    before["pattern"]["limits"]["move"] = 5
    assert {name for name in after if after[name] != before[name]} == {"without", "revision"}
    changed = api("patch", league, publish_weekday=None, length=None)
    assert (changed["publish_weekday"], changed["results"]) == (None, "hidden")
    assert Series.objects.get().pattern["length"] != 200


@pytest.mark.parametrize(
    ("field", "changes"),
    [
        ("last_day", {"first_day": "2026-12-01"}),
        ("time", {"time": "25:00"}),
        ("extra_dates.0", {"extra_dates": ["2026-02-30"]}),
        ("limits.warning", {"limits": {"warning": 50}}),
        ("publish_weekday", {"results": "public", "publish_weekday": "monday"}),
        ("name", {"name": None}),
    ],
)
def test_a_bad_setting_of_a_series_is_named(api, league, field, changes):
    assert invalid_fields(api.send("patch", league, **changes)) == {field}


def test_an_override_is_not_replaced_by_someone_who_has_not_seen_it(api, bob):
    column = api("post", f"{COURSE}/manual-columns", name="Report", out_of=20)["id"]
    path = f"/gradings/{column}/overrides/students/{bob.enrolments.get().pk}"
    version = api("put", path, value=12, version="")["version"]
    assert problem_of(api.send("put", path, value=13, version="")) == (409, "refused")
    assert invalid_fields(api.send("put", path, value=21)) == {"value"}
    assert api("put", path, value=13, version=version)["value"] == 13
    api("delete", path)
    assert api("get", f"/gradings/{column}/overrides") == []


def test_a_roster_file_that_is_not_unicode_needs_its_encoding(api):
    url, data = f"{COURSE}/roster/preview", "Name,Email\n김민준,kim@uni.example".encode("cp949")
    file = base64.b64encode(data).decode()
    refused = api.send("post", url, file=file)
    assert invalid_fields(refused) == {"encoding"}
    assert all(word in refused.json()["detail"] for word in ("CSV UTF-8", "cp949", "김민준"))
    assert invalid_fields(api.send("post", url, file=file, encoding="rot13")) == {"encoding"}
    assert invalid_fields(api.send("post", url, file="Name,Email")) == {"file"}
    digest = api("post", url, file=file, encoding="cp949")["digest"]
    api("post", f"{COURSE}/roster", file=file, encoding="cp949", digest=digest)
    assert api("get", f"{COURSE}/people", search="kim@")[0]["full_name"] == "김민준"


def test_a_body_that_is_not_unicode_is_explained(api):
    body = '{"text": "Zoë,zoe@uni.example"}'.encode("cp1252")
    response = api.client.post(
        f"{API}{COURSE}/roster/preview", body, content_type="application/json"
    )
    assert (response.status_code, "CSV UTF-8" in response.json()["detail"]) == (400, True)
