"""The known roster column headings in many languages, and helpers for normalising text."""

from __future__ import annotations

import re
import unicodedata

from django.db import models


class Meaning(models.TextChoices):
    NOTHING = "", "Ignore this column"
    FIRST = "first", "Given name"
    LAST = "last", "Family name"
    NAME = "name", "Full name"
    EMAIL = "email", "Email address"
    LOGIN = "login", "Login"
    NUMBER = "number", "Student number"
    IDENTIFIER = "identifier", "Email, login or student number"
    TEAM = "team", "Team"
    GROUPS = "groups", "Groups (one is the team)"
    SECTION = "section", "Section"
    ROLE = "role", "Role"
    STATUS = "status", "Status"


NAMES = frozenset({Meaning.FIRST, Meaning.LAST, Meaning.NAME})
IDENTIFYING = (Meaning.EMAIL, Meaning.LOGIN, Meaning.NUMBER, Meaning.IDENTIFIER)
PERSONAL = NAMES.union(IDENTIFYING)
"""The kinds of column that describe one person, rather than everyone who is listed in a row."""


def normalise(text: str) -> str:
    """Return the text in lower case without accents, spaces or punctuation, for comparisons."""
    return "".join(c for c in unicodedata.normalize("NFKD", text).casefold() if c.isalnum())


def normalised_words(text: str) -> list[str]:
    """Split text into words and numbers, each in lower case and without accents."""
    return [
        normalise(word) for word in re.findall(r"[^\W\d_]+|\d+", unicodedata.normalize("NFC", text))
    ]


def word_set(text: str) -> frozenset[str]:
    return frozenset(map(normalise, text.split()))


def _keys(text: str) -> list[str]:
    return [normalise(word) for word in text.split("|")]


# If two columns have the same meaning, the column whose heading is listed first here is used.
_HEADINGS = {
    Meaning.FIRST: """first name|first names|given name|given names|forename|forenames|first|Vorname
        |Vornamen|prénom|prénoms|voornaam|roepnaam|imię|imiona|jméno|křestní jméno|förnamn|fornavn
        |etunimi|keresztnév|prenume|ad\u0131|ad|имя|ім'я|όνομα|名|nombres""",
    Meaning.LAST: """last name|surname|family name|last|Nachname|Familienname|Zuname|nom de famille
        |apellidos|apellido|cognome|sobrenome|apelido|achternaam|nazwisko|příjmení|efternamn
        |etternavn|efternavn|sukunimi|vezetéknév|soyad\u0131|soyad|фамилия|прізвище|επώνυμο|姓""",
    Meaning.NAME: """sortable name|full name|student name|vollständiger Name|nom complet
        |nombre completo|nome completo|apellidos y nombre|imię i nazwisko|name|nom|naam|nombre|nome
        |student|display name|participant|Teilnehmer|Teilnehmer/in|étudiant|ФИО|姓名|氏名
        |volledige naam|полное имя|フルネーム|全名""",
    Meaning.EMAIL: """e-mail|email address|E-Mail-Adresse|mail|adresse de courriel|courriel
        |adresse e-mail|dirección de correo|correo|correo electrónico|почта|邮箱
        |e-mailadres|адрес электронной почты|メールアドレス|电子邮件地址""",
    Meaning.LOGIN: """SIS Login ID|login id|login|login name|user name|Benutzername|Nutzername
        |Nutzernamen|Anmeldename|Kennung|Benutzerkennung|NetID|nom d'utilisateur|identifiant
        |nombre de usuario|usuario|gebruikersnaam|логин""",
    Meaning.NUMBER: """student SIS ID|student number|student no.|student ID|SID|Matrikelnummer
        |Matrikelnr.|Matr.-Nr.|Mat.-Nr.|Matrikel|mtknr|matriculation number|SIS User ID
        |OrgDefinedId|ID number|ID-Nummer
        |numéro d'identification|N° étudiant|no étudiant|numéro étudiant|numéro d'étudiant|matricule
        |número de ID|matrícula|matricola|studentnummer|nr albumu|nr indeksu|学号
        |Nummer (ID)|индивидуальный номер|IDナンバ
        |user id|ID|number""",
    Meaning.IDENTIFIER: "identifier",
    Meaning.TEAM: """team|team name|team no.|team number|group|group name|group1|group number|Gruppe
        |Gruppenname|équipe|groupe|equipo|grupo|gruppo|groep|zespół|grupa|команда|группа|小组
        |グループ""",
    Meaning.GROUPS: "groups|teams|Gruppen|groupes|grupos|gruppi|groepen|группы",
    Meaning.SECTION: "section|sections|section id|Übungsgruppe",
    Meaning.ROLE: "role|roles|role1|Rolle|Rollen|Rolle/Status|role/status|rol|ruolo|rola",
    Meaning.STATUS: "status|statut|estado",
}
_KNOWN = {word: meaning for meaning, text in _HEADINGS.items() for word in _keys(text)}
_RANKS = {word: place for place, word in enumerate(_KNOWN)}
PRIVATE = re.compile(
    "passw|kennwort|motdepasse|contrasena|wachtwoord|senha|пароль|^pwd?$|^pin$|birth|^dob$|geburt"
    "|^gebdat|naissance|nacimiento|address|adress|anschrift|direccion|privat|street|strasse|phone"
    "|telefon|mobil|gender|geschlecht"
)
"""Matches normalised headings of columns with private data, whose cells are discarded."""
SUSPENDED = word_set(
    """suspended gesperrt inaktiv suspendu suspendido sospeso geschorst заблокирован
    заблокировано 一時停止 已暂停"""
)
"""Headings of the column in which Moodle marks people whose enrolment is suspended."""
TOTALS = set(_keys("total|totals|sum|average|mean|count|Summe|gesamt|Anzahl|Durchschnitt|moyenne"))


def meaning_of(heading: str) -> Meaning:
    """Return the meaning of a column from its heading alone, or NOTHING if it is unknown."""
    if "@" in heading:
        return Meaning.NOTHING
    if found := _KNOWN.get(normalise(heading)) or _KNOWN.get(normalise(heading.partition("(")[0])):
        return found
    parts = {_KNOWN.get(normalise(part)) for part in re.split("[,/]", heading)}
    if len(parts) > 1 and parts <= NAMES:
        return Meaning.NAME
    return _KNOWN.get(normalise(heading).removeprefix("student"), Meaning.NOTHING)


def is_total(text: str) -> bool:
    """Return True if a row's first cell labels a sum or an average."""
    label = re.split(r"[:(\d]", text)[0]
    return normalise(label) in TOTALS or label.lower().startswith("total ")


def heading_priority(heading: str) -> int:
    return _RANKS.get(normalise(heading), len(_RANKS))
