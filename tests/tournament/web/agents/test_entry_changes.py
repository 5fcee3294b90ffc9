"""Every way to change an entry, in every kind of time after a deadline.

The editor's dialog shows the upload form, and a Git push is `submit` without a terminal.
"""

from types import SimpleNamespace
from typing import NamedTuple

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from tests.pacman_engine.client.conftest import cli, gateway, start_server
from tests.tournament.classroom.submission_import.import_helpers import Review, folders
from tests.tournament.pipeline.submissions.upload_factories import SOURCE
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.agents.late_time import Cup, part_of, pass_checks
from tests.tournament.web.api import uploading
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.domain.agents.models import Choice
from tournament.domain.tournaments.lateness import days_late

__all__ = ["cli", "gateway", "start_server"]


class Kind(NamedTuple):
    give: object = None
    has_entry: bool = True
    enters: bool = True
    is_penalised: bool = True


KINDS = {
    "window": Kind(enters=False),
    "window without an entry": Kind(has_entry=False),
    "free extension": Kind(Cup.extend, is_penalised=False),
    "penalised extension": Kind(lambda cup: cup.extend(is_penalised=True)),
    "accommodation": Kind(Cup.accommodate, is_penalised=False),
}
CASES = [
    pytest.param(kind, is_reversed, id=name + ", reversed" * is_reversed)
    for name, kind in KINDS.items()
    for is_reversed in (False, True)
    if kind.has_entry or not is_reversed
]


@pytest.fixture
def case(kind, is_reversed, clock, rivals, ada, bob, client_of):
    """It is an hour after the deadline. With `is_reversed`, the user reverses the default."""
    cup = Cup(clock, rivals[0], ada, late_hours=None if kind.give else 48)
    if kind.give:
        kind.give(cup)
    if not kind.has_entry:
        cup.run.course.teams.create(name="Third", slug="third", is_baseline=True).agents.add(
            cup.team.agents.get()
        )
    cup.at(1)
    users = {"member": client_of(bob), "staff": client_of(ada), "api": api_client(bob)}
    return SimpleNamespace(cup=cup, kind=kind, is_reversed=is_reversed, **users)


def through_form(case, client, url, path, action, **fields):
    page = client.get(url)
    assert HtmlChecker(page.text).faults == []
    text, boxes = part_of(page, path)
    assert len(boxes) == case.kind.has_entry
    assert client.post(action, fields | (boxes if case.is_reversed else {})).status_code == 302
    return text


def upload_form(case):
    file, path = SimpleUploadedFile("myTeam.py", SOURCE), "//form[@data-upload][@data-step]"
    urls = "/my-team/", path, "/my-team/upload/"
    return through_form(case, case.member, *urls, file=file, consent="on")


def staff_upload(case):
    url, file = f"/teams/{case.cup.team.slug}/upload/", SimpleUploadedFile("myTeam.py", SOURCE)
    return through_form(case, case.staff, url, "//form[.//*[@type='file']]", url, file=file)


def make_active(case):
    """The code was uploaded late, but has not been the active submission since its check."""
    team = case.cup.team
    first, agent = team.agents.first(), case.cup.upload()
    if first:
        Choice.objects.create(team=team, agent=first, chosen_at=agent.uploaded_at)
    else:  # a second upload is about to enter, and so is there to replace
        case.cup.upload()
        case.kind = case.kind._replace(has_entry=True)
    url = f"/agents/{agent.pk}/choose/"
    text = through_form(case, case.member, "/my-team/submissions/", f"//form[@action='{url}']", url)
    case.version = agent.version
    return text


def api(case):
    keeps = {"keep": "true"} if case.is_reversed and case.kind.enters else {}
    submission = uploading.submit(case.api, **keeps).json()
    if case.is_reversed and not keeps:
        url = f"{API}/submissions/{submission['id']}/late-windows/{case.cup.slug}"
        assert case.api.put(url).status_code == 200
    (penalty,) = submission["late_penalties"]
    assert penalty["replaces"] == (1 if case.kind.has_entry else None)
    return penalty["message"]


def check(case, text):
    kind, cup = case.kind, case.cup
    assert cup.run.name in text
    assert ("costs 5 marks" in text) == kind.is_penalised
    assert not kind.has_entry or "v1" in text
    newest = getattr(case, "version", cup.team.agents.first().version)
    enters = kind.enters != case.is_reversed
    pass_checks()
    (deadline,) = case.api.get(uploading.course_path("deadlines")).json()["items"]
    cup.at(49)
    assert cup.entry == deadline["submission"]["version"] == (newest if enters else 1)
    assert list(days_late([cup.run]).values()) == [1] * (enters and kind.is_penalised)


@pytest.mark.parametrize(("kind", "is_reversed"), CASES)
@pytest.mark.parametrize("way", [upload_form, make_active, api, staff_upload])
def test_each_way_says_what_it_replaces_and_costs_and_then_does_that(case, way):
    check(case, way(case))


@pytest.mark.parametrize(("kind", "is_reversed"), CASES)
def test_so_does_the_terminal(gateway, case, cli, tmp_path, monkeypatch):
    (tmp_path / "myTeam.py").write_bytes(SOURCE)
    monkeypatch.setattr("pacman_engine.client.submitting.sleep", lambda seconds: pass_checks())
    options = ["--keep"] if case.kind.enters else ["--late", "--yes"]
    done = cli("submit", tmp_path, "--quick", *options * case.is_reversed)
    assert (done.code, done.err) == (0, "")
    check(case, done.out)


@pytest.mark.parametrize(("kind", "is_reversed"), [one for one in CASES if not one.values[1]])
def test_an_import_enters_exactly_if_an_upload_would_and_says_so(case):
    review = Review(case.staff, folders({case.cup.team.name: "late"}))
    while review.plan.unanswered:
        review.answer("replace")
    text, _ = part_of(review.page, "//section[h2='Warnings']")
    review.confirm()
    assert ("5 marks" in text, "Cup" in text) == (case.kind.is_penalised, True)
    case.cup.at(49)
    assert case.cup.entry == (case.cup.team.agents.count() if case.kind.enters else 1)


@pytest.mark.parametrize(("kind", "is_reversed"), [(KINDS["accommodation"], False)])
def test_the_same_code_can_be_sent_again_to_keep_the_entry(case):
    uploading.checked(uploading.submit(case.api))
    assert uploading.submit(case.api, keep="maybe").status_code == 422
    (penalty,) = uploading.submit(case.api, keep="true").json()["late_penalties"]
    case.cup.at(49)
    assert (penalty["needs_choice"], case.cup.entry) == (True, 1)


@pytest.mark.parametrize(("kind", "is_reversed"), [(KINDS["window"], False)])
def test_staff_who_forgot_the_box_can_upload_the_same_code_again(case):
    staff_upload(case)
    case.is_reversed = True
    check(case, staff_upload(case))


@pytest.mark.parametrize(("kind", "is_reversed"), [(KINDS["accommodation"], False)])
def test_a_form_with_an_error_keeps_its_tick(case):
    page = case.member.post("/my-team/upload/", {"keep": case.cup.slug})
    assert (page.status_code, form_with(page, "based_on")["keep"]) == (422, [case.cup.slug])
