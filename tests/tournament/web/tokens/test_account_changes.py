"""Tests for what happens to tokens when their account is recovered, merged or closed."""

import io
import json
import zipfile

import pytest
from django.contrib.auth.tokens import default_token_generator
from django.contrib.messages import get_messages
from django.urls import reverse
from django.utils.http import urlsafe_base64_encode

from tests.site_fixtures import PASSWORD
from tests.tournament.classroom.people.test_merging import merge
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.privacy.deletion import delete_person
from tournament.domain.accounts.models import User
from tournament.processes.demo import people as demo
from tournament.processes.periodic_tasks import run_due_actions
from tournament.web.accounts.reset_views import TOKENS_REVOKED
from tournament.web.accounts.views import TOKENS_KEPT

pytestmark = [pytest.mark.django_db, pytest.mark.database]

NEW_PASSWORD = dict.fromkeys(["new_password1", "new_password2"], "a long new password")


def works(client):
    return client.get(f"{API}/me").status_code == 200


def messages_of(response):
    return [str(one) for one in get_messages(response.wsgi_request)]


def test_a_password_reset_revokes_the_users_tokens(bob, eve, client):
    bobs, eves = api_client(bob), api_client(eve)
    link = [urlsafe_base64_encode(str(bob.pk).encode()), default_token_generator.make_token(bob)]
    form = client.get(reverse("accounts:password_reset_confirm", args=link)).url
    assert "access tokens" in client.get(form).text
    client.post(form, NEW_PASSWORD | {"new_password2": "mistyped"})
    assert works(bobs)
    assert TOKENS_REVOKED in messages_of(client.post(form, NEW_PASSWORD))
    assert (works(bobs), works(eves)) == (False, True)


def test_a_password_change_keeps_tokens_and_says_so(bob, client_of):
    client = api_client(bob)
    response = client_of(bob).post("/accounts/password/", NEW_PASSWORD | {"old_password": PASSWORD})
    assert TOKENS_KEPT in messages_of(response)
    assert works(client)


def test_deleting_an_account_deletes_its_tokens(bob):
    api_client(bob)
    delete_person(user=bob)
    assert not bob.access_tokens.exists()


def test_tokens_do_not_return_when_an_account_is_reactivated(bob):
    client, account = api_client(bob), User.objects.filter(pk=bob.pk)
    account.update(is_active=False)
    assert not works(client)
    run_due_actions()
    account.update(is_active=True)
    assert not works(client)


@pytest.mark.parametrize("action", [demo.reset_passwords, demo.close_accounts])
def test_demo_tokens_end_with_the_demo_passwords(bob, eve, action):
    User.objects.filter(pk=bob.pk).update(is_demo=True)
    assert works(api_client(bob))
    assert works(api_client(eve))
    action()
    assert (bob.access_tokens.count(), eve.access_tokens.count()) == (0, 1)


def test_a_merge_gives_the_duplicates_token_no_access_to_the_team(
    ada, bob, bobs_team, make_user, client_of, course
):
    kept = make_user("robert")
    duplicates_token, kept_token = api_client(bob), api_client(kept)
    merge(client_of(ada), kept, bob)
    url = f"{API}/courses/{course.slug}"
    assert duplicates_token.get(f"{API}/me").json()["username"] == "bob"
    assert duplicates_token.get(url).json()["team"] is None
    assert kept_token.get(url).json()["team"]["slug"] == bobs_team.slug


def test_the_data_export_lists_tokens_without_their_hashes(bob, eve, client_of):
    api_client(bob, "submit"), api_client(eve)
    content = client_of(bob).get("/accounts/data.zip").getvalue()
    text = zipfile.ZipFile(io.BytesIO(content)).read("data.json").decode()
    (token,) = json.loads(text)["access_tokens"]
    assert (token["name"], token["can_submit"], token["has_staff_rights"]) == ("Test", True, False)
    assert bob.access_tokens.get().sha256 not in text


def test_the_api_still_accepts_a_token_after_the_sites_url_changes(bob, settings):
    client = api_client(bob)
    settings.SITE_URL = "http://new.example"
    assert works(client)
