"""Tests that an address identifies an account only once it has been proved."""

import re
from datetime import timedelta

import pytest
from django.core.management import CommandError, call_command
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from tests.site_fixtures import PASSWORD
from tests.tournament.classroom.rosters.import_helpers import (
    change,
    confirm,
    import_roster,
    roster_entry,
)
from tournament.classroom.courses.lifecycle import create_course
from tournament.domain.accounts.addresses import account_with
from tournament.domain.accounts.models import ConfirmationMail, Identity, User
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.models import Course, Enrolment

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.database]
ZOE = "zoe@uni.example"


@pytest.fixture(autouse=True)
def mail_server(settings):
    settings.HAS_MAIL_SERVER = True  # Django's test backend receives the emails


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def sign_up(username, email=ZOE, page="/accounts/sign-up/"):
    client = Client()
    client.post(page, {"username": username, "email": email, "password": PASSWORD})
    return client


def link_in(mail):
    return re.search(r"/accounts/\S+", mail.body)[0]


def user(username):
    return User.objects.get(username=username)


def test_a_roster_entry_waits_until_the_address_is_proved(staff, mailoutbox):
    client = sign_up("zg")
    import_roster(staff)
    assert roster_entry("zoe").user.is_placeholder
    client.post(link_in(mailoutbox[0]))
    person = user("zg").enrolments.get()
    assert (person, team_of(person).name) == (roster_entry("zoe"), "Foxes")


def test_a_roster_import_links_a_proved_address(staff, mailoutbox):
    sign_up("zg").post(link_in(mailoutbox[0]))
    import_roster(staff)
    assert roster_entry("zoe").user == user("zg")


def test_staff_can_vouch_for_typed_addresses_in_an_import(staff):
    sign_up("zg")
    page = staff.post("/instructor/people/import/", {"text": f"Email\n{ZOE}"})
    confirm(staff, change(staff, page, **{"unconfirmed-accounts": "link"}))
    assert roster_entry("zoe").user == user("zg")
    assert account_with(ZOE) is None


def test_the_link_proves_nothing_without_control_of_the_account(mailoutbox, bob, client_of):
    impostor = sign_up("zg")
    link = link_in(mailoutbox[0])
    assert impostor.get(link).status_code == 200
    for mailbox_owner in (Client(), client_of(bob)):
        assert mailbox_owner.get(link).status_code == 200
        assert mailbox_owner.post(link).status_code == 422
        assert mailbox_owner.post(link, {"password": "another one"}).status_code == 422
    assert account_with(ZOE) is None
    Client().post(link, {"password": PASSWORD})
    assert account_with(ZOE) == user("zg")
    assert Client().post(link, {"password": PASSWORD}).status_code == 404


def test_a_link_expires(mailoutbox):
    client = sign_up("zg")
    ConfirmationMail.objects.update(created_at=timezone.now() - timedelta(days=4))
    assert client.post(link_in(mailoutbox[0])).status_code == 404


def test_a_change_of_address_needs_a_proof_of_its_own(mailoutbox):
    client = sign_up("zg", "own@uni.example")
    client.post("/accounts/email/send/")
    client.post(link_in(mailoutbox[0]))
    client.post("/accounts/email/", {"email": ZOE, "password": PASSWORD})
    client.post(link_in(mailoutbox[1]))
    assert not user("zg").proved_address
    assert mailoutbox[2].to == [ZOE]
    client.post(link_in(mailoutbox[2]))
    assert user("zg").proved_address == ZOE


def test_the_link_can_be_sent_again_a_few_times(mailoutbox):
    client = sign_up("zg")
    assert "/accounts/email/send/" in client.get("/accounts/").text
    for _ in range(5):
        client.post("/accounts/email/send/")
    assert len(mailoutbox) == 3


def test_a_password_reset_proves_the_address_and_shuts_out_whoever_typed_it(staff, mailoutbox):
    impostor, owner = sign_up("zg"), Client()
    Identity.objects.create(user=user("zg"), provider="lti:https://moodle.example", uid="7")
    import_roster(staff)
    owner.post("/accounts/reset/", {"email": ZOE})
    form = owner.get(link_in(mailoutbox[-1])).url
    assert account_with(ZOE) is None
    owner.post(form, dict.fromkeys(("new_password1", "new_password2"), "plum-Tiger-4821"))
    assert roster_entry("zoe").user == account_with(ZOE) == user("zg")
    assert impostor.get("/accounts/").status_code == 302
    assert not Identity.objects.exists()


@pytest.mark.parametrize("way", ["open", "domain", "course link"])
def test_the_owner_can_sign_up_with_an_address_that_another_typed(
    way, new_site, settings, mailoutbox
):
    course = Course.objects.get()
    impostor = sign_up("impostor")
    if way == "domain":
        settings.REGISTRATION, settings.REGISTRATION_DOMAINS = "domain", ["uni.example"]
    owner = sign_up("zg", page=course.join_link if way == "course link" else "/accounts/sign-up/")
    assert User.objects.get(email=ZOE) == User.objects.get() == user("impostor")
    owner.post(link_in(mailoutbox[-1]))
    assert account_with(ZOE) == user("zg")
    assert not user("impostor").address
    assert [one.get("/accounts/").status_code for one in (owner, impostor)] == [200, 200]


def test_without_a_mail_server_a_sign_up_takes_no_address(settings):
    settings.HAS_MAIL_SERVER = False
    sign_up("first"), sign_up("second")
    assert User.objects.get().email == ZOE


def test_a_personal_link_takes_the_address_from_an_account_that_typed_it(staff, settings):
    settings.HAS_MAIL_SERVER = False
    sign_up("impostor")
    import_roster(staff)
    sign_up("zg", page=roster_entry("zoe").link)
    assert roster_entry("zoe").user == account_with(ZOE) == user("zg")
    assert not user("impostor").address
    assert Client().login(username="impostor", password=PASSWORD)


def test_a_personal_link_does_not_take_a_proved_address(staff, mailoutbox):
    import_roster(staff)
    User.objects.create_user("zg", ZOE)
    sign_up("second", page=roster_entry("zoe").link)
    assert account_with(ZOE) == user("zg")
    assert not User.objects.filter(username="second").exists()


def test_a_personal_link_proves_only_its_own_address(staff):
    import_roster(staff)
    sign_up("yan", page=roster_entry("yan").link)
    assert roster_entry("yan").user == user("yan")
    assert account_with(ZOE) is None
    assert roster_entry("zoe").user.is_placeholder


def test_a_personal_link_proves_the_address_of_an_existing_account(staff, ada):
    client = sign_up("zg")
    import_roster(staff)
    other = create_course(name="Robotics", owner=ada)
    placeholder = User.objects.create(username="p", email="p@x.invalid", is_placeholder=True)
    role = Enrolment.objects.create(course=other, user=placeholder, email=ZOE, role="assistant")
    client.post(Enrolment.objects.get(email=ZOE, role="student").link)
    assert account_with(ZOE) == user("zg")
    assert Enrolment.objects.get(pk=role.pk).user == placeholder


def test_staff_are_added_by_a_proved_address_or_by_username(staff):
    sign_up("zg")
    staff.post(reverse("agents:promote"), {"name": ZOE, "role": "assistant"})
    with pytest.raises(CommandError):
        call_command("make_instructor", ZOE)
    assert user("zg").enrolments.get().role == "student"
    staff.post(reverse("agents:promote"), {"name": "zg", "role": "assistant"})
    assert user("zg").enrolments.get().role == "assistant"


class TestRegistrationByDomain:
    @pytest.fixture(autouse=True)
    def domain(self, settings):
        settings.REGISTRATION, settings.REGISTRATION_DOMAINS = "domain", ["uni.example"]

    def test_an_invented_address_gives_no_account(self, mailoutbox):
        assert sign_up("zg").get("/accounts/").status_code == 302
        Client().get(link_in(mailoutbox[0]))
        Client().post(link_in(mailoutbox[0]))
        assert not User.objects.exists()

    def test_the_link_creates_the_account_and_continues(self, mailoutbox, staff):
        import_roster(staff)
        client = sign_up("zg", page="/accounts/sign-up/?next=/my-team/members/")
        assert client.post(link_in(mailoutbox[-1])).url == "/my-team/members/"
        assert client.get("/accounts/").status_code == 200
        assert roster_entry("zoe").user == user("zg")
        assert Client().login(username="zg", password=PASSWORD)

    def test_an_earlier_sign_up_with_the_address_blocks_nobody(self, mailoutbox):
        impostor, _ = sign_up("impostor"), sign_up("zg")
        Client().post(link_in(mailoutbox[1]), {"password": PASSWORD})
        assert impostor.post(link_in(mailoutbox[0])).status_code == 404
        assert User.objects.get() == account_with(ZOE) == user("zg")

    def test_a_username_may_be_taken_meanwhile(self, mailoutbox, make_user):
        client = sign_up("zg")
        make_user("zg")
        assert client.post(link_in(mailoutbox[0]), follow=True).status_code == 200
        assert account_with(ZOE) is None

    def test_without_a_mail_server_only_links_admit_people(self, staff, settings):
        settings.HAS_MAIL_SERVER = False
        import_roster(staff)
        assert sign_up("impostor").get("/accounts/").status_code == 302
        assert sign_up("zg", page=roster_entry("zoe").link).get("/accounts/").status_code == 200
