"""Tests that a term with every default shows nobody what is not theirs."""

import logging

import pytest
from django.utils import timezone

from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry

from . import term as marks
from .crawler import api_paths, crawl, emails_to, guessable
from .term import SURNAMES, Term, address, code_marker, markers_of, username

pytestmark = pytest.mark.usefixtures("new_site", "runtime_image")

TEXTS = {marks.EXTRA_TIME, marks.SANCTION, marks.RULING, marks.DISPUTE, marks.COMMENT}
PRIVATE = {*TEXTS, marks.OWN_COMMENT}.union(*map(markers_of, SURNAMES))
USERNAMES = set(map(username, SURNAMES))
OWN = {
    "visitor": set(),
    "stranger": set(),
    "volunteer": set(),
    "ada": {*markers_of("ada"), marks.OWN_COMMENT, *USERNAMES},  # the classmate
}
MAILBOXES = {"volunteer": "vol@home.example", "ada": address("ada")}
OPEN = {"access": "open"}


@pytest.fixture
def start(time_machine, make_user, client_of, settings, caplog):
    """The clock keeps today's date, because an import's files expire by the file system's time."""
    settings.HAS_MAIL_SERVER = True
    caplog.set_level(logging.ERROR, "django.request")  # Thousands of requests are refused.
    time_machine.move_to(timezone.now(), tick=False)
    return lambda **access: Term(time_machine, make_user, client_of, **access)


def read_by(role, term, known_paths):
    """Return all that a person can read, even if they guess the paths that staff are shown."""
    found = crawl(term.clients[role], ["/", *known_paths, *api_paths()])
    return found | emails_to(MAILBOXES.get(role))


def forbidden(role, *, is_open):
    secret = (PRIVATE | USERNAMES) - OWN[role]
    if User.objects.filter(username=role, email=address("ben")).exists():
        secret -= {address("ben")}  # They typed it themselves.
    if not is_open and role != "ada":
        secret |= set(Team.objects.values_list("name", flat=True))
    return secret


def hidden_finalists():
    entries = Entry.objects.filter(tournament__slug="final").exclude(team__name="Alder")
    return set(entries.values_list("team__name", flat=True))


def leaks(term, *, is_open, roles=tuple(OWN)):
    """Describe each marker that somebody finds although it is not theirs.

    Case is ignored, so that slugs count. A response may repeat what its own path says.
    """
    paths, finalists, found = guessable(crawl(term.staff, ["/instructor/"])), hidden_finalists(), []
    for role in set(roles) & term.clients.keys():
        secret = forbidden(role, is_open=is_open)
        for path, text in read_by(role, term, paths).items():
            read = text.lower()
            found += [
                f"{role} finds {one} at {path}"
                for one in (secret | finalists if "/volunteer/" in path else secret)
                if one.lower() in read and one.lower() not in path.lower()
            ]
    return sorted(found)


@pytest.mark.parametrize("access", [{}, OPEN], ids=["default", "open"])
def test_nobody_finds_what_is_not_theirs(start, access):
    term = start(**access)
    for step in term.steps():
        assert leaks(term, is_open=bool(access)) == [], f"after {step}"
    staff_texts = " ".join(crawl(term.staff, ["/instructor/"]).values())
    assert {one for one in PRIVATE if one not in staff_texts} == set()
    own_texts = " ".join(read_by("ada", term, []).values())
    assert code_marker("ada") in own_texts
    assert marks.OWN_COMMENT in own_texts
    assert ("Birch" in term.clients["visitor"].get("/tournaments/contest/").text) == bool(access)


def public_reasons(monkeypatch):
    monkeypatch.setattr("tournament.results.exports.tables._reason", lambda text, _: text)


def public_members(monkeypatch):
    monkeypatch.setattr("tournament.web.agents.views.team.may_see_members", lambda *_: True)


def typed_addresses_identify(monkeypatch):
    monkeypatch.setattr(User, "proved_address", User.address)


def real_team_names(monkeypatch):
    name = "tournament.classroom.submission_import.import_plan._needs_neutral_name"
    monkeypatch.setattr(name, lambda *_: False)


def hosts_name_hidden_jobs(monkeypatch):
    monkeypatch.setattr("tournament.web.volunteers.queries.result_rows._may_open", lambda *_: True)


@pytest.mark.parametrize(
    ("undo", "last_step", "role", "marker"),
    [
        (public_reasons, "release_grades", "visitor", marks.RULING),
        (public_members, "enrol_class", "visitor", username("ada")),
        (typed_addresses_identify, "enrol_class", "stranger", marks.number("ben")),
        (real_team_names, "submit_code", "ada", SURNAMES["cai"]),
        (hosts_name_hidden_jobs, "play_hidden_final", "volunteer", "Birch"),
    ],
)
def test_the_search_notices_a_missing_protection(start, monkeypatch, undo, last_step, role, marker):
    undo(monkeypatch)
    term = start(**OPEN)
    assert last_step in term.steps()
    found = leaks(term, is_open=True, roles=[role])
    assert any(f"finds {marker} at" in one for one in found)
