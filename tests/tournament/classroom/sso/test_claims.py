"""Tests of sign-in restrictions and claim handling. No provider is contacted."""

from __future__ import annotations

import pytest
from django.contrib.auth.models import AnonymousUser
from django.contrib.messages.storage import default_storage
from django.contrib.sessions.backends.db import SessionStore
from django.core.exceptions import ImproperlyConfigured

from tests.tournament.classroom.rosters.import_helpers import import_roster, roster_entry
from tournament.classroom.sso.claims import Claims, from_oidc, from_saml
from tournament.classroom.sso.services import connect, sign_in
from tournament.core.errors import Refusal
from tournament.core.sso_settings import (
    GIVEN_NAME,
    MAIL,
    OIDC,
    SAML,
    SHORT_NAMES,
    STABLE_IDENTIFIERS,
    SURNAME,
)
from tournament.domain.accounts.models import Identity, User
from tournament.web.sso import views

GOOGLE = "https://accounts.google.com"
ENTRA = "https://login.microsoftonline.com"
MICROSOFT = "http://schemas.xmlsoap.org/ws/2005/05/identity/claims"
SUBJECT_ID = STABLE_IDENTIFIERS["subject-id"]


def token(**claims):
    return {"id_token": {"iss": "issuer", "sub": "s1", **claims}}


@pytest.mark.parametrize(
    ("issuer", "required"),
    [
        (GOOGLE, ""),
        (GOOGLE, "email_verified=true"),
        ("https://Accounts.Google.com:443/.well-known/openid-configuration", ""),
        (f"{ENTRA}/common/v2.0", ""),
        (f"{ENTRA}/organizations/v2.0/", "tid=1"),
        (f"{ENTRA}/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0", ""),
        ("https://gitlab.com", ""),
        ("https://login.uni.example", "hd"),
        ("https://login.uni.example", "hd="),
        ("https://login.uni.example", "hd=a.example,b.example"),
    ],
)
def test_a_shared_issuer_without_a_rule_or_a_malformed_rule_is_rejected(
    configure, issuer, required
):
    with pytest.raises(ImproperlyConfigured, match="OIDC_REQUIRED_CLAIMS"):
        configure(OIDC, OIDC_ISSUER=issuer, OIDC_REQUIRED_CLAIMS=required)


@pytest.mark.parametrize(
    ("issuer", "required"),
    [(GOOGLE, "none"), (f"{ENTRA}/0a1b2c3d/v2.0", ""), ("https://gitlab.uni.example", "")],
)
def test_a_private_issuer_or_an_explicit_waiver_admits_everyone(configure, issuer, required):
    assert from_oidc(token(), configure(OIDC, OIDC_ISSUER=issuer, OIDC_REQUIRED_CLAIMS=required))


def test_google_admits_only_the_listed_workspace_domains(configure):
    rules = "hd=uni.example, hd = Students.Uni.example"
    settings = configure(OIDC, OIDC_ISSUER=GOOGLE, OIDC_REQUIRED_CLAIMS=rules)
    for domain in ("uni.example", "students.uni.example"):
        assert from_oidc(token(hd=domain), settings)
    # A personal Google account can have a verified university email address, but it has no `hd`
    # (hosted domain) claim.
    personal = {"email": "zoe@uni.example", "email_verified": True}
    for claims in (personal, {"hd": "notuni.example"}, {"hd": ""}, {"hd": None}):
        with pytest.raises(Refusal):
            from_oidc(token(**claims), settings)


def test_every_required_claim_must_match(configure):
    settings = configure(OIDC, OIDC_REQUIRED_CLAIMS="acct=0,groups=cs188,active=true")
    member = {"acct": 0, "groups": ["all", "cs188"], "active": True}
    assert from_oidc(token(**member), settings)
    for change in ({"acct": 1}, {"groups": []}, {"groups": "cs1880"}, {"active": False}):
        with pytest.raises(Refusal):
            from_oidc(token(**member | change), settings)


def test_saml_can_require_an_attribute(configure):
    settings = configure(SAML, SAML_REQUIRED_ATTRIBUTES="eduPersonAffiliation=member")
    affiliation = SHORT_NAMES["eduPersonAffiliation"]
    assert from_saml({SUBJECT_ID: ["a@x"], affiliation: ["student", "member"]}, settings)
    with pytest.raises(Refusal):
        from_saml({SUBJECT_ID: ["a@x"], affiliation: ["alum"]}, settings)


def test_a_username_at_a_public_service_is_not_a_roster_login(configure):
    settings = configure(OIDC, OIDC_ISSUER="https://gitlab.com", OIDC_REQUIRED_CLAIMS="groups=uni")
    assert from_oidc(token(groups=["uni"], preferred_username="zg1"), settings).login == ""


@pytest.mark.parametrize(
    ("claims", "is_used"),
    [
        ({}, False),
        ({"xms_edov": True}, True),
        ({"xms_edov": "1"}, True),
        ({"xms_edov": False}, False),
        ({"email_verified": "True"}, True),
        ({"email_verified": "false", "xms_edov": True}, False),
        ({"email_verified": True, "email": "zoe"}, False),
    ],
)
def test_an_email_is_either_used_or_a_reason_is_given(configure, claims, is_used):
    found = from_oidc(token(**{"email": "zoe@uni.example"} | claims), configure(OIDC))
    assert (bool(found.emails), bool(found.email_problem)) == (is_used, not is_used)


@pytest.mark.parametrize(
    "names",
    [
        (MAIL, GIVEN_NAME, SURNAME),
        ("mail", "givenName", "sn"),
        [f"urn:mace:dir:attribute-def:{name}" for name in ("mail", "givenName", "sn")],
        [f"{MICROSOFT}/{name}" for name in ("emailaddress", "givenname", "surname")],
    ],
)
def test_the_usual_saml_attribute_names_are_recognised(configure, names):
    attributes = dict(zip(names, (["zoe@uni.example"], ["Zoë"], ["Größe"]), strict=True))
    attributes[STABLE_IDENTIFIERS["objectidentifier"]] = ["0a1b"]
    found = from_saml(attributes, configure(SAML, SAML_UID="objectidentifier"))
    assert (found.emails, found.first_name, found.last_name) == (
        ["zoe@uni.example"],
        "Zoë",
        "Größe",
    )


def test_an_unknown_email_attribute_is_named_in_the_log_and_can_be_configured(configure):
    attributes = {SUBJECT_ID: ["a@x"], "campusMail": ["zoe@uni.example"]}
    problem = from_saml(attributes, configure(SAML)).email_problem
    assert "campusMail" in problem
    assert "zoe@" not in problem
    assert from_saml(attributes, configure(SAML, SAML_EMAIL="campusMail")).emails


@pytest.mark.django_db
@pytest.mark.database
class TestIdentifierCase:
    @pytest.fixture
    def claims(self, configure):
        settings = configure(SAML)
        return lambda uid: from_saml({SUBJECT_ID: [uid]}, settings)

    def test_any_spelling_opens_the_same_account(self, claims):
        assert sign_in(claims("AbC@uni.example")) == sign_in(claims("abc@UNI.example"))
        assert User.objects.count() == 1

    def test_a_stored_mixed_case_identity_keeps_its_account(self, claims, bob, eve):
        Identity.objects.create(user=bob, provider=claims("x").provider, uid="AbC@uni.example")
        for uid in ("AbC@uni.example", "abc@uni.example", "ABC@UNI.EXAMPLE"):
            assert sign_in(claims(uid)) == bob
            connect(claims(uid), bob)
            with pytest.raises(Refusal):
                connect(claims(uid), eve)
        assert Identity.objects.count() == 1

    def test_stored_identities_that_differ_only_in_case_stay_apart(self, claims, bob, eve):
        for user, uid in ((bob, "ABC@x"), (eve, "abc@x")):
            Identity.objects.create(user=user, provider=claims("x").provider, uid=uid)
        assert (sign_in(claims("ABC@x")), sign_in(claims("abc@x"))) == (bob, eve)

    def test_a_custom_identifier_stays_case_sensitive(self, configure):
        settings = configure(SAML, SAML_UID="campusKey", SAML_UID_IS_STABLE="1")
        first, second = (from_saml({"campusKey": [uid]}, settings) for uid in ("aB", "Ab"))
        assert sign_in(first) != sign_in(second)


@pytest.mark.django_db
def test_students_are_warned_when_they_match_no_roster_entry(rf, client_of, ada, configure, caplog):
    def warnings(claims):
        request = rf.get("/")
        request.user, request.session = AnonymousUser(), SessionStore()
        request._messages = default_storage(request)
        views.complete_sign_in(request, claims, "/")
        return [str(message) for message in request._messages if message.level_tag == "warning"]

    import_roster(client_of(ada))
    unverified = token(email="zoe@uni.example")
    for _ in range(2):
        assert warnings(from_oidc(unverified, configure(OIDC))) == [views.NOT_MATCHED]
    assert "OIDC_TRUST_EMAIL" in caplog.text
    assert warnings(from_oidc(unverified, configure(OIDC, OIDC_TRUST_EMAIL="1"))) == []
    assert not roster_entry("zoe").user.is_placeholder

    alias = Claims("issuer", "s2", ["y.li@uni.example"])
    (warning,) = warnings(alias)
    assert "y.li@uni.example" in warning
    assert warnings(alias) == []
