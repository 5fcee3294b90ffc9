"""Tests for uploading a submission: validation, consent, quotas and error responses."""

from __future__ import annotations

import io
import re
import zipfile
from datetime import timedelta
from typing import Any

import pytest
import time_machine
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from django.utils.html import escape

from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    ready_agent,
    upload_agent,
    upload_form,
    zipped,
)
from tournament.core.background import work, work_queue
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check
from tournament.pipeline.submissions import uploads
from tournament.pipeline.submissions.uploads import WAIT_FOR_CHECK, check_quota, display_filename
from tournament.web.agents.views.uploads import NO_TEAM

pytestmark = pytest.mark.django_db


@pytest.fixture
def client(client_of: Any, bob: User, bobs_team: Any) -> Any:
    return client_of(bob)


def test_an_upload_becomes_the_next_version_and_its_check_is_queued(
    client: Any, bob: User, bobs_team: Any
) -> None:
    response = client.post("/my-team/upload/", upload_form())
    agent = Agent.objects.get()
    assert response.url == f"/agents/{agent.pk}/"
    assert (agent.version, agent.state, agent.uploaded_by) == (1, "checking", bob)
    assert agent.consent_at is not None
    assert agent.check_row.state == work.WorkState.QUEUED


def test_the_check_is_woken_after_the_commit(
    client: Any, monkeypatch: pytest.MonkeyPatch, django_capture_on_commit_callbacks: Any
) -> None:
    woken: list[tuple[str, int]] = []
    monkeypatch.setattr(work_queue, "wake", lambda kind, pk: woken.append((kind, pk)))
    with django_capture_on_commit_callbacks(execute=True):
        client.post("/my-team/upload/", upload_form())
        assert woken == []
    assert woken == [("checks", Check.objects.get().pk)]


def test_every_version_is_kept_with_its_own_content(bob: User, bobs_team: Any) -> None:
    first = ready_agent(bobs_team, bob)
    second = complete_check(upload_agent(bobs_team, bob, SOURCE + b"# better\n"), READY)
    assert [first.version, second.version] == [1, 2]
    for agent, expected in ((first, SOURCE), (second, SOURCE + b"# better\n")):
        content = zipfile.ZipFile(io.BytesIO(store.get(agent.sha256))).read("myTeam.py")
        assert content == expected


def test_the_source_is_downloaded_as_a_zip(client: Any, bob: User, bobs_team: Any) -> None:
    agent = ready_agent(bobs_team, bob)
    response = client.get(f"/agents/{agent.pk}/source/")
    assert response["Content-Disposition"] == 'attachment; filename="night-owls-v1.zip"'
    assert response["Content-Type"] == "application/zip"
    assert zipfile.ZipFile(io.BytesIO(response.content)).namelist() == ["myTeam.py"]


def test_a_json_upload_request_gets_a_json_response(client: Any) -> None:
    bad = client.post(
        "/my-team/upload/", upload_form(b"", "x.py"), headers={"Accept": "application/json"}
    )
    assert (bad.status_code, "is empty" in bad.json()["error"]) == (422, True)
    good = client.post("/my-team/upload/", upload_form(), headers={"Accept": "application/json"})
    assert good.status_code == 201
    pk = Agent.objects.get().pk
    assert (good.json()["location"], good.json()["submission"]["id"]) == (f"/agents/{pk}/", pk)


@pytest.mark.parametrize(
    ("data", "name", "words"),
    [
        (b"", "myTeam.py", "The file is empty"),
        (b"print(1)", "myTeam.exe", "type of file is not supported"),
        (b"no zip at all", "team.zip", "not a zip file"),
        (b"print(1)", "myTeam.py", "createTeam"),
        (zipped({"../myTeam.py": SOURCE}), "team.zip", ".."),
        (zipped({"myTeam.py": SOURCE, "/etc/x.py": SOURCE}), "team.zip", "/etc"),
        (zipped({"myTeam.py": SOURCE, "MYTEAM.py": SOURCE}), "team.zip", "MYTEAM.py"),
        (zipped({"myTeam.py": b"\xff\xfe\x00"}), "team.zip", "UTF-8"),
    ],
    ids=["empty", "kind", "no zip", "no team", "parent", "absolute", "case", "encoding"],
)
def test_a_bad_upload_is_rejected_with_a_reason_and_not_stored(
    client: Any, data: bytes, name: str, words: str
) -> None:
    response = client.post("/my-team/upload/", upload_form(data, name))
    assert response.status_code == 422
    assert words in response.content.decode()
    assert not Agent.objects.exists()


SEVERAL = zipped({"a/myTeam.py": SOURCE, "b/myTeam.py": SOURCE, "readme.txt": b""})


def test_the_user_chooses_the_main_file_if_there_are_several(client: Any) -> None:
    asked = client.post("/my-team/upload/", upload_form(SEVERAL, "t.zip"))
    assert asked.status_code == 422
    assert '<option value="b/myTeam.py">b/myTeam.py</option>' in asked.text
    agent = client.post(
        "/my-team/upload/", upload_form(SEVERAL, "t.zip", main="b/myTeam.py"), follow=True
    )
    assert re.search(r"Main file: <[^>]*>b/myTeam.py<", agent.text)


def test_a_json_response_lists_the_candidate_main_files(client: Any) -> None:
    json = {"Accept": "application/json"}
    asked = client.post("/my-team/upload/", upload_form(SEVERAL, "t.zip"), headers=json).json()
    assert asked["choices"] == ["a/myTeam.py", "b/myTeam.py"]
    gone = client.post(
        "/my-team/upload/", upload_form(SEVERAL, "t.zip", main="c.py"), headers=json
    ).json()
    assert "no file named 'c.py'" in gone["error"]
    assert gone["choices"] == ["a/myTeam.py", "b/myTeam.py"]


def test_the_report_lists_ignored_files(client: Any) -> None:
    data = zipped({"myTeam.py": SOURCE, "Report.docx": b"PK\3\4"})
    report = client.post("/my-team/upload/", upload_form(data, "t.zip"), follow=True)
    (warning,) = Agent.objects.get().check_row.report["warnings"]
    assert "Report.docx" in warning
    assert escape(warning) in report.text


def test_many_imported_python_2_files_do_not_fill_the_report(client: Any) -> None:
    source = SOURCE + b"".join(b"\nimport old%d" % n for n in range(9))
    data = zipped({"myTeam.py": source, **{f"old{n}.py": b"print 'x'" for n in range(9)}})
    client.post("/my-team/upload/", upload_form(data, "t.zip"))
    warnings = Check.objects.get().report["warnings"]
    assert len(warnings) == 6
    assert warnings[-1].startswith("4 more notes")


def test_an_upload_without_consent_is_rejected(client: Any) -> None:
    response = client.post("/my-team/upload/", {**upload_form(), "consent": ""})
    assert response.status_code == 422
    assert response.context["upload"].has_error("consent", "required")
    assert "allow the site to run your code" in response.text
    assert not Agent.objects.exists()


def test_the_consent_box_is_preticked_after_the_first_consent(
    client: Any, bob: User, bobs_team: Any
) -> None:
    def box() -> str:
        [found] = re.findall(r'<input[^>]*id="id_consent"[^>]*>', client.get("/my-team/").text)
        return found

    assert "checked" not in box()
    ready_agent(bobs_team, bob)
    assert "checked" in box()


def test_a_missing_file_is_reported(client: Any) -> None:
    response = client.post("/my-team/upload/", {"consent": "on"})
    assert "Choose a file to submit." in response.content.decode()


def test_a_file_over_the_size_limit_is_rejected(client: Any, settings: Any) -> None:
    settings.UPLOAD_MAX_BYTES = 100_000
    response = client.post("/my-team/upload/", upload_form(b"#" * 100_001))
    assert response.status_code == 422
    assert "100 kB" in response.content.decode()
    assert client.post("/my-team/upload/", upload_form(SOURCE + b"#" * 90_000)).status_code == 302


def test_uploads_per_hour_are_limited(bob: User, bobs_team: Any, settings: Any) -> None:
    settings.UPLOADS_PER_HOUR = 2
    with time_machine.travel(timezone.now(), tick=False) as clock:
        ready_agent(bobs_team, bob)
        clock.shift(timedelta(minutes=20))
        ready_agent(bobs_team, bob)
        with pytest.raises(Refusal, match="again in 41 min"):
            upload_agent(bobs_team, bob)
        clock.shift(timedelta(minutes=40, seconds=1))
        assert upload_agent(bobs_team, bob).version == 3


def test_each_team_has_its_own_quota(
    bob: User, eve: User, bobs_team: Any, eves_team: Any, settings: Any
) -> None:
    settings.UPLOADS_PER_HOUR = 1
    ready_agent(bobs_team, bob)
    check_quota(eves_team)


def test_a_team_has_one_check_at_a_time(client: Any, bob: User, bobs_team: Any) -> None:
    agent = upload_agent(bobs_team, bob)
    response = client.post("/my-team/upload/", upload_form())
    assert response.status_code == 422
    assert WAIT_FOR_CHECK in response.content.decode()
    complete_check(agent, READY)
    assert client.post("/my-team/upload/", upload_form()).status_code == 302


def test_two_uploads_at_the_same_moment_leave_one_check(
    bob: User, bobs_team: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    real = uploads.read_upload

    def overtaken(*args: Any) -> Any:
        monkeypatch.setattr(uploads, "read_upload", real)
        upload_agent(bobs_team, bob)
        return real(*args)

    monkeypatch.setattr(uploads, "read_upload", overtaken)
    with pytest.raises(Refusal, match="still being checked"):
        upload_agent(bobs_team, bob)
    assert [agent.version for agent in Agent.objects.all()] == [1]


def test_a_server_error_in_a_check_does_not_block_the_next_upload(
    bob: User, bobs_team: Any
) -> None:
    check = work.claim(Check, upload_agent(bobs_team, bob).check_row.pk)
    assert check is not None
    work.fail(check, "the disk is full", permanent=True)
    assert upload_agent(bobs_team, bob).version == 2


def test_a_user_without_a_team_is_asked_to_create_one(client_of: Any, vic: User) -> None:
    response = client_of(vic).post("/my-team/upload/", upload_form(), follow=True)
    assert NO_TEAM in response.content.decode()


def test_a_json_upload_without_a_team_gets_an_error(client_of: Any, vic: User) -> None:
    headers = {"Accept": "application/json"}
    response = client_of(vic).post("/my-team/upload/", upload_form(), headers=headers)
    assert response.status_code == 422
    assert NO_TEAM in response.json()["error"]


def test_uploading_two_files_is_rejected_with_advice(client: Any) -> None:
    both = [SimpleUploadedFile(name, SOURCE) for name in ("myTeam.py", "plans.py")]
    response = client.post("/my-team/upload/", {"file": both, "consent": "on"})
    assert "only one file" in response.text
    assert not Agent.objects.exists()


def test_a_signed_out_user_learns_that_nothing_was_saved(bobs_team: Any) -> None:
    response = Client().post("/my-team/upload/", upload_form(), follow=True)
    assert response.redirect_chain[-1][0] == "/accounts/sign-in/?next=/my-team/"
    assert "signed out, so nothing was saved" in response.text


def test_an_expired_form_links_back_to_the_team_page(bob: User, bobs_team: Any) -> None:
    browser = Client(enforce_csrf_checks=True)
    browser.force_login(bob)
    response = browser.post("/my-team/upload/", upload_form(csrfmiddlewaretoken="x" * 32))
    assert response.status_code == 403
    assert "form has expired" in response.text
    assert 'href="/my-team/">Back to My team' in response.text


@pytest.mark.parametrize(
    ("name", "shown"),
    [
        ("C:\\Users\\bob\\myTeam.py", "myTeam.py"),
        ("../../etc/passwd", "passwd"),
        ("a\x00b\u202e.py", "a_b_.py"),
        ("", "upload"),
        ("x" * 200 + ".zip", "x" * 96 + ".zip"),
    ],
)
def test_a_displayed_file_name_is_sanitised(name: str, shown: str) -> None:
    assert display_filename(name) == shown
