"""Tests for inviting people to a team by username or by emailed link."""

from __future__ import annotations

from datetime import timedelta
from typing import Any
from urllib.parse import quote

import pytest
import time_machine
from django.core import mail
from django.utils import timezone

from tournament.classroom.teams import invitations
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import INVITATION_LIFE, Invitation, Membership
from tournament.domain.courses.models import TEAM_SIZE

pytestmark = pytest.mark.django_db
INVITED = "bob invited you to join Night Owls."


def path_of(invitation: Invitation) -> str:
    return "/" + invitation.link.split("/", 3)[3]


def test_an_invited_person_finds_the_invitation_and_joins(
    client_of: Any, bob: User, vic: User, bobs_team: Any
) -> None:
    client_of(bob).post("/my-team/invite/", {"who": " VIC "})
    invitation = Invitation.objects.get()
    assert "Night Owls" in client_of(vic).get("/my-team/").content.decode()
    client_of(vic).post(f"/invitations/{invitation.pk}/answer/", {"answer": "accept"})
    assert Membership.objects.get(user=vic).team == bobs_team
    invitation.refresh_from_db()
    assert invitation.state == "accepted"


def test_a_declined_invitation_cannot_be_accepted_later(
    client_of: Any, bob: User, vic: User, bobs_team: Any
) -> None:
    invitation = invitations.invite(team=bobs_team, by=bob, who="vic")
    for answer in ("decline", "accept"):
        client_of(vic).post(f"/invitations/{invitation.pk}/answer/", {"answer": answer})
    invitation.refresh_from_db()
    assert invitation.state == "declined"
    assert not Membership.objects.filter(user=vic).exists()


def test_an_emailed_link_works_once_for_any_user(
    client_of: Any,
    bob: User,
    vic: User,
    eve: User,
    bobs_team: Any,
    django_capture_on_commit_callbacks: Any,
) -> None:
    with django_capture_on_commit_callbacks(execute=True):
        client_of(bob).post("/my-team/invite/", {"who": "Friend@Uni.example"})
    invitation = Invitation.objects.get()
    [message] = mail.outbox
    assert message.to == ["friend@uni.example"]
    assert invitation.link in message.body
    assert INVITED in client_of(vic).get(path_of(invitation)).content.decode()
    client_of(vic).post(path_of(invitation), {"answer": "accept"})
    client_of(eve).post(path_of(invitation), {"answer": "accept"})
    assert set(bobs_team.members.all()) == {bob, vic}


def test_the_inviter_is_shown_throughout_sign_up(anonymous: Any, bob: User, bobs_team: Any) -> None:
    path = path_of(invitations.invite(team=bobs_team, by=bob, who="new@uni.example"))
    page = anonymous.get(path).text
    assert INVITED in page
    assert 'action="/accounts/sign-up/"' in page
    assert f'href="/accounts/sign-in/?next={quote(path)}"' in page
    for form_page in ("sign-up", "sign-in"):
        assert INVITED in anonymous.get(f"/accounts/{form_page}/?next={path}").text
    new = {"username": "new", "email": "other@uni.example", "password": "correct horse battery"}
    back = anonymous.post("/accounts/sign-up/", {**new, "next": path}, follow=True)
    assert back.redirect_chain[-1][0] == path
    assert INVITED in back.text
    anonymous.post(path, {"answer": "accept"})
    assert Membership.objects.get(user__username="new").team == bobs_team


def test_an_opened_invitation_is_kept_when_the_visitor_signs_up_separately(
    anonymous: Any, bob: User, bobs_team: Any
) -> None:
    invitation = invitations.invite(team=bobs_team, by=bob, who="new@uni.example")
    anonymous.get(path_of(invitation))
    new = {"username": "new", "email": "other@uni.example", "password": "correct horse battery"}
    anonymous.post("/accounts/sign-up/", new)
    assert "bob invited you" in anonymous.get("/my-team/").text
    anonymous.post(f"/invitations/{invitation.pk}/answer/", {"answer": "accept"})
    assert Membership.objects.get(user__username="new").team == bobs_team


def test_inviting_does_not_reveal_whether_an_email_has_an_account(
    client_of: Any, bob: User, vic: User, bobs_team: Any
) -> None:
    for who in ("vic@uni.example", "nobody@uni.example"):
        page = client_of(bob).post("/my-team/invite/", {"who": who}, follow=True)
        assert f"on its way to {who}." in page.content.decode()


@pytest.mark.parametrize("token", ["abc", "Mg:1:2", "1"])
def test_a_forged_link_is_not_found(client_of: Any, vic: User, token: str) -> None:
    assert client_of(vic).get(f"/invitations/{token}/").status_code == 404


def test_an_invitation_link_does_not_change_over_time(bob: User, bobs_team: Any) -> None:
    invitation = invitations.invite(team=bobs_team, by=bob, who="x@uni.example")
    with time_machine.travel(timezone.now() + timedelta(days=3)):
        later = Invitation.objects.get()
        assert later.link == invitation.link
        assert Invitation.of_link(later.link.rstrip("/").rpartition("/")[2]) == invitation.pk


def test_an_invitation_expires_after_two_weeks(
    client_of: Any, bob: User, vic: User, bobs_team: Any
) -> None:
    with time_machine.travel(timezone.now(), tick=False) as clock:
        invitation = invitations.invite(team=bobs_team, by=bob, who="vic")
        clock.shift(INVITATION_LIFE + timedelta(seconds=1))
        with pytest.raises(Refusal, match=invitations.NO_LONGER_VALID):
            invitations.accept(invitation=invitation, user=vic)
        assert "no invitations yet" in client_of(vic).get("/my-team/").content.decode()
        assert invitations.invite(team=bobs_team, by=bob, who="vic").is_open


def test_a_withdrawn_invitation_cannot_be_accepted(
    client_of: Any, bob: User, vic: User, bobs_team: Any
) -> None:
    invitation = invitations.invite(team=bobs_team, by=bob, who="vic")
    client_of(bob).post(f"/invitations/{invitation.pk}/revoke/")
    with pytest.raises(Refusal):
        invitations.accept(invitation=invitation, user=vic)


@pytest.mark.parametrize(
    ("who", "words"),
    [
        ("nobody", "no account with the username nobody"),
        ("bob", "bob is already in your team"),
        ("a@", "valid username or email address"),
        ("", "required"),
    ],
)
def test_an_invalid_invitee_gives_a_form_error(
    client_of: Any, bob: User, bobs_team: Any, who: str, words: str
) -> None:
    response = client_of(bob).post("/my-team/invite/", {"who": who})
    assert response.status_code == 422
    assert words in response.content.decode()


def test_a_duplicate_invitation_is_rejected(bob: User, vic: User, bobs_team: Any) -> None:
    for who in ("vic", "x@uni.example"):
        invitations.invite(team=bobs_team, by=bob, who=who)
        with pytest.raises(Refusal, match="already been invited"):
            invitations.invite(team=bobs_team, by=bob, who=who.upper())


def test_a_full_team_cannot_invite_or_accept_members(
    bob: User, vic: User, make_user: Any, bobs_team: Any
) -> None:
    invitation = invitations.invite(team=bobs_team, by=bob, who="vic")
    for number in range(TEAM_SIZE - 1):
        Membership.objects.create(team=bobs_team, user=make_user(f"m{number}"))
    with pytest.raises(Refusal, match="is full"):
        invitations.accept(invitation=invitation, user=vic)
    with pytest.raises(Refusal, match="is full"):
        invitations.invite(team=bobs_team, by=bob, who="x@uni.example")


def test_open_invitations_are_limited(bob: User, bobs_team: Any) -> None:
    for number in range(invitations.MAX_OPEN):
        invitations.invite(team=bobs_team, by=bob, who=f"m{number}@uni.example")
    with pytest.raises(Refusal, match="pending invitations"):
        invitations.invite(team=bobs_team, by=bob, who="more@uni.example")


def test_a_member_of_another_team_must_leave_it_first(
    client_of: Any, bob: User, eve: User, bobs_team: Any, eves_team: Any
) -> None:
    invitation = invitations.invite(team=bobs_team, by=bob, who="eve")
    with pytest.raises(Refusal, match="already in a team"):
        invitations.accept(invitation=invitation, user=eve)
    invitation.refresh_from_db()
    assert invitation.state == "open"


def test_an_invitation_survives_a_mail_server_outage(
    client_of: Any,
    bob: User,
    bobs_team: Any,
    monkeypatch: pytest.MonkeyPatch,
    django_capture_on_commit_callbacks: Any,
) -> None:
    def refuse(*args: Any, **kwargs: Any) -> None:
        raise ConnectionRefusedError

    monkeypatch.setattr("django.core.mail.backends.locmem.EmailBackend.open", refuse)
    with django_capture_on_commit_callbacks(execute=True):
        client_of(bob).post("/my-team/invite/", {"who": "x@uni.example"})
    assert Invitation.objects.get().link in client_of(bob).get("/my-team/members/").content.decode()
