"""Tests for syncing the roster, and for the limits on requests to a platform."""

import socket
import threading
from contextlib import suppress

import pytest

from tests.tournament.classroom.lti.fake_moodle import Moodle
from tests.tournament.classroom.lti.fake_platform import SECOND
from tests.tournament.classroom.lti.steps import SYNC, launch, path_of, signed_in, submit, sync
from tests.tournament.classroom.rosters.import_helpers import import_roster
from tournament.classroom.lti import keys
from tournament.classroom.lti.errors import PlatformUnavailable
from tournament.classroom.lti.messages import is_active
from tournament.classroom.lti.models import Platform
from tournament.classroom.lti.remote import services, transport
from tournament.classroom.lti.roster import fetch
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.models import Enrolment, InvitationMail


def roster():
    students = Enrolment.objects.filter(role="student", has_left=False)
    return dict(students.values_list("login", "lti_id"))


def refusal(staff):
    page = staff.get(SYNC, follow=True)
    assert path_of(page) == "/instructor/people/"
    return " ".join(map(str, page.context["messages"]))


def on_member_list(answer):
    return lambda request: answer(request) if request.path.endswith("memberships") else None


@pytest.mark.database
def test_a_sync_previews_and_then_imports_the_students(staff, moodle):
    moodle.add("Sam", "Paused", "spaused", is_suspended=True)
    tutor, wang = moodle.add("Tom", "Ibarra", "tutor", role="tutor"), moodle.add("小明", "王", "xw")
    moodle.page_size = 2
    page = staff.get(SYNC)
    assert [step.line.name for step in page.context["plan"].staff] == ["Tess Hartmann"]
    assert "non-editing teachers" in page.text
    assert roster() == {}
    sync(staff)
    assert roster() == {"amuller": moodle.anna, "lwei": moodle.lin, "tutor": tutor, "xw": wang}
    assert Enrolment.objects.get(login="amuller").number == "0012345"
    assert not InvitationMail.objects.exists()
    plan = staff.get(SYNC).context["plan"]
    assert plan.new == plan.changed == plan.missing == []


def test_a_sync_is_incomplete_if_one_section_shares_no_member_list(connect, platform):
    berta = platform.add("Berta", "Lund", "blund", sections=SECOND)
    first, second = connect(), connect(SECOND)
    _, origin = fetch([first, second])
    assert origin.is_complete
    assert berta in origin.user_ids

    second.members_url = ""
    table, origin = fetch([first, second])
    assert not origin.is_complete
    assert berta not in origin.user_ids
    assert any(second.title in note for note in table.notes)


def test_a_tutor_is_made_staff_in_the_preview(staff, moodle):
    tom, una, vic = (moodle.add(one, "Tutor", one, role="tutor") for one in ("tom", "una", "vic"))
    submit(launch(moodle, una))
    page = staff.get(SYNC)
    ids = {step.line.login: step.line.id for step in page.context["review"].steps}
    assert set(list(ids)[:2]) == {"teacher", "una"}
    for login in ("tom", "una", "teacher"):
        assert page.text.count(f'name="assistants" id="assistant-{ids[login]}"') == 1
    assert "<select" not in page.text
    sync(staff, assistants=ids["tom"])
    assert set(roster()) == {"amuller", "lwei", "vic"}
    assert signed_in(launch(moodle, tom)).enrolments.get().role == "assistant"
    assert "not on the staff" in launch(moodle, vic).text
    steps = staff.get(SYNC).context["review"].steps
    ticks = [one.line.id for one in steps if one.line.login in ("una", "vic")]
    sync(staff, assistants=ticks)
    roles = [signed_in(launch(moodle, one)).enrolments.get().role for one in (una, vic)]
    assert (roles, set(roster())) == (["assistant"] * 2, {"amuller", "lwei"})


def test_a_tick_promotes_no_account_that_only_has_the_tutors_address(staff, moodle, make_user):
    moodle.add("Tom", "Ibarra", "tutor", role="tutor")
    impostor = make_user("impostor", email="tutor@uni.example")
    for _ in range(2):
        sync(staff, assistants="2")
    person = impostor.enrolments.get()
    assert (person.login, person.role) == ("tutor", "student")


def test_a_sync_keeps_teams_and_follows_people_whose_details_change(staff, moodle):
    import_roster(staff, "Email,Team\namuller@uni.example,Owls\nlwei@uni.example,Owls")
    sync(staff)
    person = moodle.people[moodle.anna]
    person.given, person.family, person.login, person.email = "Zoe", "Berg", "zb", "zb@uni.example"
    person.number = ""
    sync(staff)
    assert roster() == {"zb": moodle.anna, "lwei": moodle.lin}
    assert team_of(Enrolment.objects.get(login="zb")).name == "Owls"
    import_roster(staff, "Email,Team\nzb@uni.example,Larks\nlwei@uni.example,Owls")
    assert roster() == {"zb": moodle.anna, "lwei": moodle.lin}


def test_students_who_left_the_platform_are_removed_only_on_request(staff, moodle):
    launch(moodle, moodle.anna)
    moodle.people[moodle.anna].is_suspended = True
    sync(staff)
    assert set(roster()) == {"amuller", "lwei"}
    sync(staff, remove="on")
    assert set(roster()) == {"lwei"}


def test_a_sync_points_out_an_entry_that_a_launch_could_not_claim(staff, moodle):
    import_roster(staff, "Name,Student number,Team\nAnna Schmidt,0012345,Owls")
    launch(moodle, moodle.anna)
    assert "may be the same person as Anna Schmidt" in staff.get(SYNC).text


def test_a_shared_student_number_is_a_question(staff, moodle):
    moodle.people[moodle.lin].number = "0012345"
    page = sync(staff)
    assert (page.status_code, roster()) == (422, {})
    [question] = page.context["review"].questions
    page = submit(page, **{question.name: "take"})
    submit(page, **{"import": page.context["plan"].digest})
    assert roster() == {"amuller": moodle.anna, "lwei": moodle.lin}


def test_anonymous_members_are_neither_duplicated_nor_removed(staff, moodle):
    sync(staff)
    moodle.shares_details = False
    page = staff.get(SYNC)
    assert page.context["plan"].new == page.context["plan"].missing == []
    assert "withholds all names" in page.text


def test_members_with_only_a_name_are_imported(staff, moodle):
    members = [{"user_id": moodle.anna, "name": "Anna Müller", "roles": ["Learner"]}]
    moodle.intercept = on_member_list(lambda request: (200, {"members": members}, {}))
    sync(staff)
    assert signed_in(launch(moodle, moodle.anna)).enrolments.get().on_roster


def test_a_preview_from_another_platform_imports_nothing(staff):
    page = staff.get(SYNC)
    Platform.objects.update(issuer="https://moodle.other.example")
    submit(page, **{"import": page.context["plan"].digest})
    assert roster() == {}


def test_inactive_members_and_test_students_are_left_out():
    test_user = "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"
    members = [{}, {"status": "Active"}, {"status": "Inactive"}, {"roles": ["Learner", test_user]}]
    assert list(map(is_active, members)) == [True, True, False, False]


@pytest.mark.parametrize(
    "header",
    [
        '<http://a/?x=1&y=2,3>; rel="next"',
        "<http://a/?x=1&y=2,3>;rel=next",
        '<http://a/next>; rel="first",<http://a/?x=1&y=2,3>; title="2"; REL="next last"',
        "<http://a/?x=1&amp;y=2,3>; rel=â\x80\x9cnextâ\x80\x9d",  # curly quotes, in older Moodles
    ],
)
def test_the_next_page_is_found_however_it_is_written(header):
    assert services.next_page(header) == "http://a/?x=1&y=2,3"
    assert services.next_page('<http://a/next>; rel="last"') is None


def test_an_incomplete_list_is_refused_rather_than_imported(staff, moodle):
    moodle.page_size = 2
    for answer, message in (
        ((500, "", {}), "error 500"),
        ((None, "", {}), "not responding"),
        ((200, "<html>Maintenance</html>", {}), "cannot read"),
        ((200, {}, {}), "cannot read"),
        ((200, {"members": [{"roles": []}]}, {}), "cannot read"),
        ((200, {"members": []}, {"Link": "http://a/; rel=next"}), "cannot read"),
    ):
        moodle.intercept = lambda request, answer=answer: "from" in request.query and answer
        assert message in refusal(staff)
    moodle.intercept = lambda request: None
    moodle.next_link = lambda url: f"<{url.partition('?')[0]}>; rel=next"
    assert "does not end" in refusal(staff)


def test_an_oversized_answer_is_refused(staff, monkeypatch):
    monkeypatch.setattr(transport, "MAX_BYTES", 100)
    assert "more than" in refusal(staff)


def test_only_registered_addresses_are_contacted(staff, moodle, connection):
    moodle.page_size = 2
    with Moodle() as other:
        moodle.next_link = lambda url: f"<{url.replace(moodle.url, other.url)}>; rel=next"
        assert other.url in refusal(staff)
        moodle.intercept = on_member_list(lambda request: (307, "", {"Location": other.url}))
        assert other.url in refusal(staff)
        claim = "https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice"
        launch(moodle, moodle.anna, **{claim: {"context_memberships_url": other.url}})
        assert other.url in refusal(staff)
        assert other.requests == []


def test_a_missing_service_and_a_rejected_key_are_explained(staff, moodle, caplog):
    caplog.set_level("DEBUG")
    for moodle.clock_offset in (-60, 60):
        assert staff.get(SYNC).status_code == 200
    moodle.get_registration().set_tool_key_set(moodle.get_jwks())
    assert "/lti/keys/" in refusal(staff)
    moodle.clock_offset, moodle.shares_members = 0, False
    launch(moodle, moodle.anna)
    assert "Names and Role Provisioning" in refusal(staff)
    assert "eyJ" not in caplog.text  # the start of every token
    assert keys.key_path().read_text().splitlines()[1] not in caplog.text


@pytest.mark.parametrize("trickles", [False, True])
def test_a_platform_that_stalls_runs_into_the_time_limit(trickles, monkeypatch):
    monkeypatch.setattr(transport, "TIMEOUT", 0.05)
    is_over = threading.Event()

    def serve():
        with server.accept()[0] as peer, suppress(ConnectionError):
            peer.sendall(b"HTTP/1.0 200 OK\r\n\r\n" if trickles else b"")
            while not is_over.wait(0.005):
                peer.sendall(b" " if trickles else b"")

    with socket.create_server(("127.0.0.1", 0)) as server:
        (thread := threading.Thread(target=serve)).start()
        url = f"http://127.0.0.1:{server.getsockname()[1]}"
        session = transport.open_session("Moodle", [url], 60)
        with session, pytest.raises(PlatformUnavailable):
            session.get(url)
        is_over.set()
        thread.join()
