"""Parsing of column headings that are phrases, such as "Member 2 email" or "Project group".

A platform's gradebook is not parsed this way, as the same words may be an assignment's title.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import lru_cache

from .headings import (
    PERSONAL,
    SUSPENDED,
    Meaning,
    meaning_of,
    normalise,
    normalised_words,
    word_set,
)

TEAM_WORDS = word_set("team group Gruppe équipe groupe equipo grupo gruppo groep pair squad")
SECTION_WORDS = word_set(
    """section sections lab tutorial discussion recitation seminar workshop class cohort
    practical exercise Übung Tutorium Übungsgruppe Tutoriumsgruppe Seminargruppe TD TP Sektion
    Klasse Praktikum Praktikumsgruppe sección clase seção turma sezione classe werkgroep klas
    班级"""
)
_SCHEDULE_WORDS = word_set("day time slot session room Termin Tag")
_THIRD_PARTIES = word_set(
    """advisor advisors adviser advisers supervisor mentor parent parents guardian emergency
    instructor teacher professor lecturer faculty tutor TA GSI grader coach sponsor client
    counselor counsellor manager Betreuer Betreuerin Dozent Dozentin tuteur encadrant"""
)
_SECONDARY = word_set(
    "personal private home alternate alternative alt secondary other backup recovery additional"
)
_MEMBERS = word_set("member members Mitglied Mitglieder Teammitglied membre miembro integrante")
PARTNERS = word_set(
    """partner partners Partnerin Teampartner teammate teammates binôme compañero lead leader
    captain"""
)
_OTHERS = word_set("other additional further weitere")
_NUMBERED = word_set("student person participant Teilnehmer étudiant")
_ORDINALS = {"first": "1", "second": "2", "third": "3", "fourth": "4", "fifth": "5"}
_FILLERS = word_set("s st nd rd th of the your their what is enter please if any optional des der")
_EMAIL_WORDS = word_set("email emails mail courriel correo mailadresse emailadresse")
_LABELS = word_set("name no nr number id code")
_NO_TEAMS = word_set("age ethnic blood fee user size")
_OTHER_STATUSES = word_set(
    "visa marital residency citizenship fee payment submission grade grading assignment project"
)
ENROLMENT_WORDS = word_set(
    """enrolled enrollment enrolment registered registration active Anmeldestatus Belegstatus
    Teilnahmestatus Zulassung angemeldet zugelassen aktiv inscription inscrit matriculado situación
    situação stato 状态"""
)
FLAGS = SUSPENDED | word_set(
    "dropped drop withdrawn withdrawal waitlist waitlisted Warteliste abgemeldet"
)
"""Heading words for columns in which any value except "no" means that a person is not enrolled."""
_EXACT = {
    normalise(heading): meaning
    for meaning, headings in {
        Meaning.NUMBER: "UID|UIN|PID|EMPLID|CWID|Banner ID|Campus ID|University ID|Roll no"
        "|Roll number|Registration number|Registration no|Enrollment number|Enrolment number",
        Meaning.TEAM: "Projektgruppe|Arbeitsgruppe|Abgabegruppe|Projektteam|Gruppennummer"
        "|Teamnummer|binôme|squadra|grupp|ryhmä|csapat|tým|tak\u0131m|组别|分组|团队|チーム"
        "|팀",
        Meaning.ROLE: "user type|enrollment type|enrolment type|Funktion",
    }.items()
    for heading in headings.split("|")
}


@dataclass(frozen=True)
class Heading:
    meaning: Meaning = Meaning.NOTHING
    member: str = ""  # which person in the row: "member 2", "partner" or just "2"
    is_third_party: bool = False  # about someone else, such as an advisor
    is_secondary: bool = False  # an additional address, such as a personal one


@lru_cache(maxsize=1024)
def parse_heading(heading: str) -> Heading:
    exact, parts = meaning_of(heading) or _EXACT.get(normalise(heading)), normalised_words(heading)
    if exact and (exact not in PERSONAL or "(" not in heading):
        return Heading(exact)
    if _THIRD_PARTIES.intersection(parts) and not {"role", "group"}.intersection(parts):
        return Heading(is_third_party=True)
    if re.search(r"\w: \w|\(\d{3,}\)|\[[\d.,]+\]|\[Total|<", heading):  # a gradebook item
        return Heading(exact or Meaning.NOTHING)
    member, rest = _member(parts)
    phrase = " ".join(rest) or ("name" if member else "")
    meaning = meaning_of(phrase) or meaning_of(phrase.removesuffix("s"))
    if _EMAIL_WORDS.intersection(rest):
        return Heading(Meaning.EMAIL, member, is_secondary=bool(_SECONDARY.intersection(rest)))
    if meaning in PERSONAL and (rest or not member.isdigit()):
        return Heading(meaning, member)
    return Heading(exact or _by_words(normalised_words(heading.partition("(")[0])))


def _member(parts: list[str]) -> tuple[str, list[str]]:
    """Return the team member label in a heading, such as "member 2", and the remaining words."""
    nouns = _MEMBERS | PARTNERS | _NUMBERED
    parts = [
        _ORDINALS.get(word, word) if following in nouns | TEAM_WORDS else word
        for word, following in zip(parts, [*parts[1:], ""], strict=False)
    ]
    number = next((word for word in parts if re.fullmatch("[1-9]", word)), "")
    noun = next((word for word in parts if word in _MEMBERS | PARTNERS), "")
    if not noun and number:
        noun = next((word for word in parts if word in _NUMBERED), "")
    dropped = {noun, number, *_FILLERS, *(TEAM_WORDS | _OTHERS if noun else ())}
    is_partner = noun in PARTNERS or (noun in _MEMBERS and _OTHERS.intersection(parts))
    label = "partner" if is_partner else "member" if noun else ""
    label = "lead" if noun in ("lead", "leader", "captain") else label
    return f"{label} {number}".strip(), [word for word in parts if word not in dropped]


def _by_words(parts: list[str]) -> Meaning:
    parts = [word for word in parts if word not in _FILLERS]
    if meaning := meaning_of(" ".join(parts)):
        return meaning
    if {"role", "roles", "rolle"}.intersection(parts):
        return Meaning.ROLE
    if "status" in parts and _OTHER_STATUSES.intersection(parts):
        return Meaning.NOTHING
    if "status" in parts or FLAGS.intersection(parts) or (parts and set(parts) <= ENROLMENT_WORDS):
        return Meaning.STATUS
    labels = _LABELS | (_SCHEDULE_WORDS if SECTION_WORDS.intersection(parts) else set())
    last = next((word for word in reversed(parts) if word not in labels), "")
    if "team" not in parts and (
        last in SECTION_WORDS
        or (last in TEAM_WORDS and (SECTION_WORDS | _THIRD_PARTIES).intersection(parts))
    ):
        return Meaning.SECTION
    if last in TEAM_WORDS and not _NO_TEAMS.intersection(parts):
        return Meaning.TEAM
    return Meaning.NOTHING
