"""Tests for signing in to a running site through `oidc-provider` and SimpleSAMLphp."""

from __future__ import annotations

import html
import os
import re
import secrets
import subprocess
from types import SimpleNamespace

import pytest
import requests
from playwright.sync_api import sync_playwright

from tests.live_site import ROOT, Site
from tests.subprocesses import find_program
from tests.system.browser.conftest import FLAGS, TIMEOUT_MS
from tests.tournament.classroom.sso.real_providers import OidcProvider, SimpleSamlPhp
from tournament.core.sso_settings import GIVEN_NAME, MAIL, STABLE_IDENTIFIERS, SURNAME
from tournament.web.sso import views

pytestmark = [pytest.mark.system, pytest.mark.stack, pytest.mark.xdist_group("real providers")]
LOGIN = {"oidc": "/accounts/oidc/university/login/", "saml": "/accounts/saml/university/login/"}
ACCOUNT = "SELECT email, first_name, last_name FROM accounts_user WHERE username = ?"


def documented_key(folder):
    """Create the site's SAML key with the documented command, and return the settings that enable
    the key.
    """
    manual = (ROOT / "docs" / "single-sign-on.md").read_text("utf-8")
    command = re.search(r"^openssl req (?:.*\\\n)*.*", manual, re.MULTILINE)[0]
    command = command.replace("/srv/contest/", "")
    subprocess.run(command, shell=True, cwd=folder, check=True, capture_output=True)
    return {
        "SAML_CERTIFICATE_FILE": str(folder / "saml.crt"),
        "SAML_KEY_FILE": str(folder / "saml.key"),
    }


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    folder = tmp_path_factory.mktemp("providers")
    oidc, saml = OidcProvider(folder / "oidc"), SimpleSamlPhp(folder / "saml")
    site = Site(
        folder,
        **oidc.environment,
        **saml.environment,
        **documented_key(folder),
        OIDC_REQUIRED_CLAIMS="hd=uni.example,groups=students",
        OIDC_EXTRA_SCOPES="groups",
        no_proxy="127.0.0.1,localhost",
    )
    oidc.site_url = site.url
    with site, browser_session() as session:
        # The identity provider imports the site's metadata before the provider is started.
        saml.import_metadata(session.get(f"{site.url}/accounts/saml/university/metadata/").text)
        with oidc, saml:
            yield SimpleNamespace(site=site, oidc=oidc, saml=saml)


def browser_session():
    session = requests.Session()
    session.trust_env = False
    return session


def new_person(running, kind, **changes):
    """Configure the identity provider to sign in a new person, and return that person's claims."""
    name = secrets.token_hex(6)
    if kind == "oidc":
        person = {"sub": name, "email": f"{name}@uni.example", "email_verified": True}
        person |= {"given_name": "Zoë", "family_name": "Größe"}
        person |= {"hd": "uni.example", "groups": ["library", "students"]}
    else:
        person = {
            STABLE_IDENTIFIERS["subject-id"]: f"Id{name}@uni.example",
            MAIL: f"{name}@uni.example",
        }
        person |= {GIVEN_NAME: "Zoë", SURNAME: "Größe"}
    person = {key: value for key, value in (person | changes).items() if value is not None}
    getattr(running, kind).set_person(person)
    return person


def sign_in(running, kind):
    """Sign in with an empty cookie jar, and return the final response."""
    with browser_session() as session:
        page = session.get(f"{running.site.url}{LOGIN[kind]}?next=/accounts/")
        if kind == "saml":
            response = re.search(r'name="SAMLResponse" value="(.*?)"', page.text)
            assert response, running.saml.log() + running.site.log()
            action = re.search(r'action="(.*?)"', page.text)[1]
            page = session.post(action, {"SAMLResponse": response[1]})
    return page


def username(page):
    assert page.status_code == 200, page.text
    return re.search("<h1>(player-.*?)</h1>", page.text)[1]


@pytest.mark.parametrize("kind", LOGIN)
def test_signing_in_creates_one_account_with_name_and_address(running, kind):
    person = new_person(running, kind)
    name = username(sign_in(running, kind))
    email = person.get("email") or person[MAIL]
    assert running.site.rows(ACCOUNT, name) == [(email, "Zoë", "Größe")]
    assert username(sign_in(running, kind)) == name


@pytest.mark.browser
@pytest.mark.parametrize("kind", LOGIN)
def test_a_browser_stays_signed_in_after_the_cross_site_redirect(running, kind):
    person = new_person(running, kind)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(
            executable_path=find_program("chromium-headless-shell", "chromium-headless-shell"),
            args=[*FLAGS, *(["--no-sandbox"] if os.geteuid() == 0 else [])],
        )
        page = browser.new_page()
        page.set_default_timeout(TIMEOUT_MS)
        page.goto(f"{running.site.url}/accounts/sign-in/?next=/accounts/")
        page.click(f'a[href^="{LOGIN[kind]}"]')
        page.wait_for_url(f"{running.site.url}/accounts/")
        assert (person.get("email") or person[MAIL]) in page.content()
        browser.close()


@pytest.mark.parametrize("changes", [{"hd": None}, {"hd": "other.example"}, {"groups": ["alumni"]}])
def test_a_person_without_the_required_claims_gets_no_account(running, changes):
    person = new_person(running, "oidc", **changes)
    assert sign_in(running, "oidc").status_code == 401
    assert not running.site.rows("SELECT 1 FROM accounts_identity WHERE uid = ?", person["sub"])
    assert f"OIDC_REQUIRED_CLAIMS: {next(iter(changes))}" in running.site.log()


def test_an_unverified_address_is_reported_to_the_student_and_in_the_log(running):
    person = new_person(running, "oidc", email_verified=None)
    page = sign_in(running, "oidc")
    assert views.NO_EMAIL in html.unescape(page.text)
    assert person["email"] not in page.text
    assert "OIDC_TRUST_EMAIL" in running.site.log()


@pytest.mark.parametrize("method", ["client_secret_post", "client_secret_basic"])
def test_a_provider_may_support_only_one_authentication_method(running, monkeypatch, method):
    running.oidc.stop()
    monkeypatch.setattr(running.oidc, "methods", [method])
    running.oidc.start()
    new_person(running, "oidc")
    assert username(sign_in(running, "oidc"))


def test_the_case_of_the_subject_id_does_not_matter(running):
    person = new_person(running, "saml")
    name = username(sign_in(running, "saml"))
    running.saml.set_person(
        person
        | {STABLE_IDENTIFIERS["subject-id"]: person[STABLE_IDENTIFIERS["subject-id"]].upper()}
    )
    assert username(sign_in(running, "saml")) == name


def test_signing_in_works_immediately_after_the_provider_changes_its_key(running):
    new_person(running, "saml")
    name = username(sign_in(running, "saml"))
    running.saml.replace_key()
    assert username(sign_in(running, "saml")) == name


def test_doctor_accepts_both_providers_and_finds_a_wrong_secret(running):
    def doctor(secret):
        script = (
            f"import os; os.environ['OIDC_CLIENT_SECRET'] = {secret!r}\n"
            "from django.core.management import execute_from_command_line as run\n"
            "os.environ['DJANGO_SETTINGS_MODULE'] = 'tournament.settings'\n"
            "run(['manage.py', 'doctor'])"
        )
        return re.findall(r"tournament\.(W05[0-6])", running.site.run("-c", script))

    assert doctor(OidcProvider.SECRET) == []
    assert doctor("expired 100%") == ["W052"]
