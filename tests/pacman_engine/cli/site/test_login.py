"""Tests of the saved login, and of the `login` and `logout` commands."""

import io
import os
import stat
from datetime import timedelta

import pytest
from django.utils import timezone

from pacman_engine import ENGINE_VERSION
from pacman_engine.client.course_settings import saved_course_settings
from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import Login, current_login, login_file, save_login
from pacman_engine.client.token_format import new_token
from tests.pacman_engine.client.servers import tokens_seen
from tests.tournament.web.api.clients import token_for
from tournament.classroom.courses.lifecycle import create_course
from tournament.domain.accounts.models import AccessToken

SITE, OTHER = "https://pacman.example", "https://other.example"


class Terminal(io.StringIO):
    def isatty(self):
        return True


def test_only_the_owner_can_read_the_saved_login():
    login = Login(SITE, new_token(SITE), "ai")
    umask = os.umask(0)
    try:
        path = save_login(login)
    finally:
        os.umask(umask)
    assert [stat.S_IMODE(one.stat().st_mode) for one in (path, path.parent)] == [0o600, 0o700]
    assert list(path.parent.iterdir()) == [path]
    assert current_login() == login
    assert login.token not in repr(login)


def test_a_login_that_others_can_read_is_not_used(cli, closed_url):
    save_login(Login(closed_url, new_token(closed_url))).chmod(0o644)
    assert cli("status", "--json").error == "login-not-private"
    assert cli("logout", "--json").json["removed"]


@pytest.mark.parametrize("content", [b"", b"\xff{", b"[]", b'{"site_url": 1, "token": "x"}'])
def test_a_damaged_login_is_reported_and_can_be_removed(cli, content):
    save_login(Login(SITE, new_token(SITE))).write_bytes(content)
    assert cli("status", "--json").error == "login-damaged"
    assert cli("logout").code == 0
    assert cli("status", "--json").error == "not-logged-in"


def test_variables_override_the_saved_login(monkeypatch):
    save_login(Login(SITE, "saved", "ai"))
    monkeypatch.setenv("PACMAN_SITE", f"{OTHER}/courses/robotics/")
    assert current_login() is None
    monkeypatch.setenv("PACMAN_TOKEN", '"given"\r\n')
    assert current_login() == Login(OTHER, "given", "robotics")
    monkeypatch.setenv("PACMAN_SITE", "")
    monkeypatch.setenv("PACMAN_COURSE", "logic")
    assert current_login() == Login(SITE, "given", "logic")


def test_a_token_as_an_argument_is_refused_without_being_printed(cli):
    done = cli("login", SITE, new_token(SITE), "--json")
    assert (done.code, done.error) == (2, "usage")


def test_login_saves_a_token_however_it_was_pasted(cli, site_url, bob):
    token = token_for(bob)
    for piped in (
        f'\ufeff "{token}" \r\n'.encode(),
        f"{token}\r\n".encode("utf-16"),
        f"\n\x1b[200~{token}\x1b[201~".encode(),
    ):
        done = cli("login", site_url.removeprefix("http://") + "/guide/", stdin=piped)
        assert (done.code, done.err) == (0, "")
        assert f"{site_url}/accounts/tokens/?" in done.out
        login = current_login()
        assert (login.site_url, login.token) == (site_url, token)
        login_file().write_text("damaged")
    assert saved_course_settings(site_url, login.course)


def test_login_saves_nothing_unless_the_token_works(cli, site_url, bob):
    token = token_for(bob)
    AccessToken.objects.update(expires_at=timezone.now() - timedelta(days=1))
    for piped, code in {
        "": "token-required",
        "my password": "token-malformed",
        token[:30] + token[30:].swapcase(): "token-malformed",
        new_token(OTHER): "token-for-other-site",
        new_token(site_url): "token-invalid",
        token: "token-expired",
    }.items():
        done = cli("login", site_url, "--json", stdin=piped.encode())
        assert (done.code, done.error) == (2, code)
    assert not login_file().exists()


def test_login_never_guesses_between_courses(cli, site_url, bob, monkeypatch):
    robotics = create_course(name="Robotics", owner=bob)
    token = token_for(bob).encode()
    assert cli("login", site_url, "--json", stdin=token).error == "course-required"
    assert cli("login", f"{site_url}/courses/none/", "--json", stdin=token).error == (
        "unknown-course"
    )
    assert cli("login", f"{site_url}/courses/{robotics.slug}/teams/", stdin=token).code == 0
    assert current_login().course == robotics.slug

    pasted = iter(["typo", token.decode()])
    monkeypatch.setattr("getpass.getpass", lambda prompt: next(pasted))
    monkeypatch.setattr("sys.stdin", Terminal("7\n1\n"))
    assert cli("login", stdin=None).code == 0
    assert current_login().course != robotics.slug

    assert cli("login", "--course", "ROBOTICS").code == 0  # with the saved token
    assert current_login().course == robotics.slug


def test_login_succeeds_without_the_course_settings(cli, gateway):
    gateway.intercept = lambda one: "play-settings" in one.path and not one.reply(500)
    done = cli("login")
    assert (done.code, bool(done.err), login_file().exists()) == (0, True, True)


def test_an_alias_leads_to_the_sites_own_url(cli, start_server, monkeypatch):
    site = {"software": "pacman-tournament", "url": SITE, "engine_version": ENGINE_VERSION}
    alias = start_server(lambda exchange: exchange.reply(200, site))
    monkeypatch.setenv("PACMAN_SITE", alias.url)
    monkeypatch.setenv("PACMAN_TOKEN", new_token(SITE))
    for command in ("login", "submit"):
        done = cli(command, "--json")
        assert (done.code, done.error, SITE in done.err) == (2, "site-alias", True)
    site["url"] = "http://pacman.example"
    assert cli("login", "--json").error == "insecure-site"
    assert tokens_seen(alias) == []


def test_logout_revokes_the_token(cli, bob, log_in):
    login = log_in(bob)
    assert cli("logout", "--json").json["revoked"]
    assert current_login() is None
    with pytest.raises(ClientError) as caught:
        login.connect().get("/me")
    assert caught.value.status == 401
    save_login(login)
    assert cli("status", "--json").error == "token-invalid"


def test_logout_works_offline_and_says_that_the_token_stays_valid(cli, closed_url):
    save_login(Login(closed_url, new_token(closed_url)))
    done = cli("logout", "--json")
    assert (done.code, done.json["removed"], done.json["revoked"]) == (0, True, False)
    assert f"{closed_url}/accounts/tokens/" in done.err
    assert cli("logout").code == 0
