"""Tests that an address identifies an account only once it has been proved."""

import re
from datetime import timedelta

import pytest
from django.core.management import CommandError, call_command
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from django.utils.html import strip_tags

from tests.site_fixtures import PASSWORD
from tests.tournament.classroom.rosters.import_helpers import (
    change,
    confirm,
    import_roster,
    roster_entry,
)
from tournament import settings as default_settings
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
    assert user("zg").proved_address == "own@uni.example"
    assert mailoutbox[2].to == [ZOE]
    client.post(link_in(mailoutbox[2]))
    assert user("zg").proved_address == ZOE


def test_a_mistyped_new_address_gives_its_owner_nothing(bob, client_of, mailoutbox):
    client, before, stranger = client_of(bob), bob.email, Client()
    client.post("/accounts/email/", {"email": "typo@uni.example", "password": PASSWORD})
    stranger.post("/accounts/reset/", {"email": "typo@uni.example"})
    [confirmation] = mailoutbox
    assert stranger.post(link_in(confirmation)).status_code == 422
    assert account_with(before) == bob
    client.post("/accounts/email/", {"email": ZOE, "password": PASSWORD})
    assert client.post(link_in(confirmation)).status_code == 404
    client.post(link_in(mailoutbox[-1]))
    assert (account_with(ZOE), account_with(before)) == (bob, None)
    assert client.post(link_in(mailoutbox[-1])).status_code == 404


def test_a_new_address_that_another_has_proved_meanwhile_is_refused(bob, client_of, mailoutbox):
    client = client_of(bob)
    client.post("/accounts/email/", {"email": ZOE, "password": PASSWORD})
    owner = User.objects.create_user("zg", ZOE)
    client.post(link_in(mailoutbox[0]))
    assert (account_with(ZOE), account_with(bob.email)) == (owner, bob)


@pytest.mark.parametrize("access", ["private", "open"])
def test_a_typed_address_does_not_reveal_who_is_on_the_roster(access, staff, request):
    if access == "private":
        request.getfixturevalue("new_site")
    import_roster(staff)
    seen = []
    for name, address in (("listed", ZOE), ("absent", "nobody@uni.example")):
        client = sign_up(name, address)
        pages = [client.get("/my-team/"), client.post("/join/", follow=True)]
        texts = (strip_tags(one.text.partition("<main")[2]) for one in pages)
        seen.append([one.replace(address, "").replace(name, "") for one in texts])
    assert all(seen[0])
    assert seen[0] == seen[1]


def test_only_those_who_may_be_waited_for_can_ask_for_their_invitation(staff, bob, client_of):
    def is_offered(client):
        return 'action="/join/"' in client.get("/my-team/").text

    typed = sign_up("zg")
    assert not is_offered(typed)
    import_roster(staff)
    assert is_offered(typed)
    assert not is_offered(client_of(bob))


def test_the_link_can_be_sent_again_a_few_times(mailoutbox):
    client = sign_up("zg")
    assert "/accounts/email/send/" in client.get("/accounts/").text
    for _ in range(5):
        client.post("/accounts/email/send/")
    assert len(mailoutbox) == 3


class TestPasswordReset:
    NEW = dict.fromkeys(("new_password1", "new_password2"), "plum-Tiger-4821")

    @pytest.fixture
    def open_link(self, mailoutbox):
        """Return a function that returns the browser of the address's owner, and its form's URL."""

        def open_link():
            owner = Client()
            owner.post("/accounts/reset/", {"email": ZOE})
            page = owner.get(link_in(mailoutbox[-1]), follow=True)
            return owner, page.request["PATH_INFO"]

        return open_link

    def test_it_proves_the_address_and_shuts_out_whoever_typed_it(self, staff, open_link):
        impostor = sign_up("zg")
        import_roster(staff)
        owner, form = open_link()
        assert account_with(ZOE) is None
        owner.post(form, self.NEW)
        assert roster_entry("zoe").user == account_with(ZOE) == user("zg")
        assert impostor.get("/accounts/").status_code == 302

    def test_it_puts_nobody_into_a_team_unasked(self, staff, open_link, bobs_team):
        sign_up("zg")
        bobs_team.memberships.create(user=user("zg"))
        import_roster(staff)
        owner, form = open_link()
        owner.post(form, self.NEW)
        assert roster_entry("zoe").user.is_placeholder
        assert user("zg").check_password(PASSWORD)
        owner.post(form, {**self.NEW, "is_mine": "on"})
        assert roster_entry("zoe").user == user("zg")
        assert team_of(roster_entry("zoe")) == bobs_team

    @pytest.mark.parametrize("is_listed", [True, False])
    def test_the_owner_can_take_the_address_to_a_new_account(self, is_listed, staff, open_link):
        impostor = sign_up("impostor")
        if is_listed:
            import_roster(staff)
        owner, form = open_link()
        sign_up("zg", page=owner.post(form, {"disown": ""}).url)
        assert User.objects.get(email=ZOE) == user("zg")
        assert not is_listed or roster_entry("zoe").user == user("zg")
        owner.post(form, self.NEW)
        assert user("impostor").check_password(PASSWORD)
        assert impostor.get("/accounts/").status_code == 200

    def test_a_proved_account_in_a_team_is_asked_nothing(self, open_link, bobs_team):
        bobs_team.memberships.create(user=User.objects.create_user("zg", ZOE, PASSWORD))
        owner, form = open_link()
        owner.post(form, self.NEW)
        assert user("zg").check_password(self.NEW["new_password1"])

    def test_a_listed_student_can_use_a_private_address(self, staff, open_link):
        import_roster(staff, "Email\nyan@uni.example")
        sign_up("yan", page=roster_entry("yan").link)
        owner, form = open_link()
        owner.post(form, self.NEW)
        assert roster_entry("yan").user == account_with(ZOE) == user("yan")

    def test_a_proved_address_cannot_be_disowned(self, open_link):
        account = User.objects.create_user("zg", ZOE, PASSWORD)
        owner, form = open_link()
        owner.post(form, {"disown": ""})
        assert account_with(ZOE) == account

    @pytest.mark.parametrize("known_to", ["platform", "roster"])
    def test_it_does_not_hand_over_a_classmates_account(self, known_to, staff, open_link):
        import_roster(staff)
        if known_to == "roster":
            sign_up("yan", page=roster_entry("yan").link)
        else:
            sign_up("yan")
            Identity.objects.create(user=user("yan"), provider="lti:https://m.example", uid="7")
        owner, form = open_link()
        owner.post(form, {**self.NEW, "is_mine": "on"})
        assert user("yan").check_password(PASSWORD)
        assert account_with(ZOE) is None
        assert roster_entry("zoe").user.is_placeholder

    def test_without_a_mail_server_the_link_in_the_log_works(self, settings, capsys, bob):
        settings.HAS_MAIL_SERVER, settings.MAILERS = False, default_settings.MAILERS
        settings.SITE_URL = "https://pacman.computer-science.university.example"
        client = Client()
        client.post("/accounts/reset/", {"email": bob.email})
        link = re.search(r"/accounts/reset/\S+", capsys.readouterr().out)[0]
        client.post(client.get(link).url, self.NEW)
        assert Client().login(username=bob.username, password=self.NEW["new_password1"])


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
