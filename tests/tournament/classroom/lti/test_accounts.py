"""Tests for the account and the roster entry that a launch leads to."""

import io
import json
from zipfile import ZipFile

import pytest

from tests.seed_site import PASSWORD
from tests.tournament.classroom.lti.steps import in_both, launch, path_of, signed_in, submit, sync
from tests.tournament.classroom.rosters.import_helpers import import_roster
from tests.tournament.threads import run_concurrently
from tournament.classroom.courses import members
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.people.merge_plan import plan_merge
from tournament.classroom.people.merging import merge
from tournament.classroom.privacy.deletion import delete_person
from tournament.domain.accounts.models import Identity, User
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.models import Course, Enrolment

pytestmark = [pytest.mark.database, pytest.mark.usefixtures("connection")]


def accounts():
    return User.objects.filter(is_active=True).exclude(username="ada").count()


def sign_in(page, username):
    """Choose to sign in on the page that asks about an existing account."""
    form = page.client.get("/lti/account/link/", follow=True)
    return submit(form, username=username, password=PASSWORD)


def test_a_student_gets_one_account_in_the_connected_course(moodle, ada, course, robotics):
    Course.objects.update(anyone_joins=False, is_private=True)
    page = launch(moodle, moodle.anna)
    anna = signed_in(page)
    assert (page.status_code, path_of(page)) == (200, "/courses/first/my-team/")
    assert (anna.email, anna.has_usable_password()) == ("amuller@uni.example", False)
    assert list(anna.enrolments.values_list("course", "role", "number")) == [
        (course.pk, "student", "0012345")
    ]
    moodle.people[moodle.anna].email = "new@uni.example"
    assert signed_in(launch(moodle, moodle.anna)) == anna
    # On a shared computer, the next student gets their own account.
    assert signed_in(launch(moodle, moodle.lin, page.client)) not in (anna, None)
    assert Identity.objects.count() == 2


@pytest.mark.parametrize(
    "roster",
    [
        "Email,Team\nAMuller@uni.example,Owls",
        "Name,Login,Team\nAnna Müller,amuller,Owls",
        "Name,Student number,Email,Team\nAnna Muller,0012345,s12345@uni.example,Owls",
    ],
)
def test_a_student_claims_their_entry_in_an_uploaded_roster(roster, staff, moodle):
    import_roster(staff, roster)
    person = signed_in(launch(moodle, moodle.anna)).enrolments.get()
    assert (person.on_roster, team_of(person).name) == (True, "Owls")


def test_typing_another_students_number_does_not_claim_their_entry(staff, moodle):
    import_roster(staff, "Name,Student number,Team\nAnna Müller,0012345,Owls")
    moodle.people[moodle.lin].number = "0012345"
    assert not signed_in(launch(moodle, moodle.lin)).enrolments.get().on_roster
    assert signed_in(launch(moodle, moodle.anna)).enrolments.get().on_roster


def test_a_staff_entry_is_claimed_only_by_the_person_who_was_confirmed(staff, moodle):
    ticked = staff.get("/instructor/people/sync/").context["plan"].staff[0].line.id
    sync(staff, assistants=ticked)
    moodle.people[moodle.lin].email = moodle.people[moodle.tess].email
    assert signed_in(launch(moodle, moodle.lin)).enrolments.get().role == "student"
    page = submit(launch(moodle, moodle.tess))
    assert signed_in(page).enrolments.get().role == "assistant"


@pytest.mark.parametrize("role", ["teacher", "student"])
def test_a_staff_entry_from_a_file_needs_its_invitation(role, staff, moodle):
    moodle.people[moodle.tess].role = role
    import_roster(
        staff, "Email,Role\nteacher@uni.example,TA\nx@uni.example,Student", assistants="2"
    )
    assert Enrolment.objects.get(email="teacher@uni.example").role == "assistant"
    page = launch(moodle, moodle.tess)
    roles = signed_in(page).enrolments.values_list("role", flat=True)
    assert list(roles) == ["student"] * (role == "student")
    assert "not on the staff" in page.text


@in_both
def test_a_launch_enrols_nobody_whom_a_sync_leaves_out(platform):
    for role in sorted(platform.launch_roles.keys() - {"student"}):
        page = launch(platform, platform.add("Vi", "Sitor", role.replace(" ", ""), role=role))
        assert "can join" in page.text or "not on the staff" in submit(page).text
    assert not Enrolment.objects.filter(role="student").exists()


def test_an_existing_account_opens_only_after_signing_in_to_it(staff, moodle, make_user):
    anna = make_user("anna", email="amuller@uni.example")
    sync(staff)
    page = launch(moodle, moodle.anna)
    assert (path_of(page), signed_in(page)) == ("/lti/account/", None)
    assert "anna" not in page.text
    page = sign_in(page, "anna")
    assert not Identity.objects.exists()
    assert path_of(submit(page)) == "/courses/first/my-team/"
    assert signed_in(launch(moodle, moodle.anna)) == anna
    assert accounts() == 1


def test_an_account_that_typed_the_address_does_not_block_its_owner(staff, moodle, make_user):
    impostor = make_user("impostor", email="amuller@uni.example", email_is_proved=False)
    sync(staff)
    anna = signed_in(submit(launch(moodle, moodle.anna)))
    assert anna.enrolments.get().on_roster
    assert anna.proved_address == "amuller@uni.example"
    assert not impostor.enrolments.get().on_roster


def test_a_launch_proves_the_address_of_the_linked_account(staff, moodle, make_user):
    make_user("anna", email="amuller@uni.example", email_is_proved=False)
    sync(staff)
    anna = signed_in(submit(sign_in(launch(moodle, moodle.anna), "anna")))
    assert (anna.username, anna.proved_address) == ("anna", "amuller@uni.example")
    assert anna.enrolments.get().on_roster


def test_an_account_that_belongs_to_someone_else_cannot_be_linked(staff, moodle, make_user):
    make_user("anna", email="amuller@uni.example")
    make_user("lin", email="lwei@uni.example")
    sync(staff)
    page = sign_in(launch(moodle, moodle.anna), "lin")
    assert not page.context["can_link"]
    assert submit(page).status_code == 403
    assert not Identity.objects.exists()


def test_a_signed_in_browser_asks_first(moodle, bob, client_of):
    page = launch(moodle, moodle.anna, client_of(bob))
    assert path_of(page) == "/lti/account/link/"
    assert signed_in(submit(page, other="")) not in (bob, None)
    assert not bob.identities.exists()


def test_without_name_and_email_a_synced_student_is_still_found(staff, moodle):
    sync(staff)
    moodle.shares_details = False
    page = launch(moodle, moodle.anna)
    assert str(signed_in(page).enrolments.get()) == "Anna Müller"
    assert signed_in(launch(moodle, moodle.anna)) == signed_in(page)


def test_without_name_and_email_an_unknown_student_is_asked(staff, moodle, bob):
    import_roster(staff, "Email\namuller@uni.example")
    moodle.shares_details = False
    assert signed_in(submit(sign_in(launch(moodle, moodle.lin), "bob"))) == bob
    page = launch(moodle, moodle.anna)
    assert "did not send your email address" in page.text
    assert accounts() == 1
    page = submit(page)
    assert "could not be found on the roster" in page.text
    assert signed_in(launch(moodle, moodle.anna)) == signed_in(page)
    assert accounts() == 2


def test_removed_students_guests_and_deactivated_accounts_stay_out(moodle, ada):
    anna, lin = (signed_in(launch(moodle, user)) for user in (moodle.anna, moodle.lin))
    members.remove(person=anna.enrolments.get(), by=ada)
    assert "no longer in" in launch(moodle, moodle.anna).text
    assert anna.enrolments.get().has_left
    User.objects.filter(pk=lin.pk).update(is_active=False)
    assert signed_in(launch(moodle, moodle.lin)) is None
    assert launch(moodle, moodle.add("O", "Bserver", "o", role="observer")).status_code == 403
    assert Identity.objects.count() == 2


def test_after_a_merge_the_link_can_move_to_the_kept_account(moodle, make_user, ada):
    anna = make_user("anna", email="amuller@uni.example")
    second = signed_in(submit(launch(moodle, moodle.anna)))
    assert not second.address
    pair = {"kept": anna.enrolments.get(), "duplicate": second.enrolments.get()}
    merge(**pair, answers={}, seen=plan_merge(*pair.values()).digest, actor=ada)
    assert anna.enrolments.get().lti_id == moodle.anna
    submit(sign_in(launch(moodle, moodle.anna), "anna"))
    assert signed_in(launch(moodle, moodle.anna)) == anna


def test_one_account_serves_all_courses_of_a_platform(moodle, staff, ada):
    anna = signed_in(launch(moodle, moodle.anna))
    robotics = create_course(name="Robotics", owner=ada)
    moodle.context_id = "4"
    submit(launch(moodle, moodle.tess, staff), course=robotics.pk)
    page = launch(moodle, moodle.anna)
    assert (signed_in(page), path_of(page)) == (anna, "/courses/robotics/my-team/")


def test_an_identity_is_exported_and_deleted_with_its_account(moodle):
    page = launch(moodle, moodle.anna)
    with ZipFile(io.BytesIO(page.client.get("/accounts/data.zip").getvalue())) as archive:
        data = json.loads(archive.read("data.json"))
    assert data["sign_ins"][0]["uid"] == data["courses"][0]["lti_id"] == moodle.anna
    assert data["sections"] == [{"title": "Artificial Intelligence", "is_staff": False}]
    delete_person(user=signed_in(page))
    assert not (Identity.objects.exists())
    assert not (Enrolment.objects.exclude(lti_id="").exists())
    assert signed_in(launch(moodle, moodle.anna)) not in (signed_in(page), None)


def test_two_tabs_create_one_account(database_file, moodle):
    users = set()
    run_concurrently(*[lambda: users.add(signed_in(launch(moodle, moodle.anna)))] * 4)
    assert len(users) == accounts() == 1
