"""Using a roster's role and status values to import people as students, as staff or not at all."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Sequence
from enum import StrEnum

from tournament.core.plurals import counted

from .heading_phrases import ENROLMENT_WORDS, FLAGS, PARTNERS, SECTION_WORDS, TEAM_WORDS
from .headings import NAMES, Meaning, meaning_of, normalise, normalised_words, word_set
from .import_questions import Question, Questions, examples, field_name
from .table_reader import Table


class Treatment(StrEnum):
    STUDENT = "student"
    STAFF = "staff"  # grants nothing until the instructor confirms each person
    EXCLUDE = "exclude"


_CHOICES = {
    Treatment.STUDENT.value: "Student",
    Treatment.EXCLUDE.value: "Leave out",
    Treatment.STAFF.value: "Staff",
}
MAX_VALUES = 30
"""Maximum number of distinct values in a role or status column.

A column with more values is treated as free text, and the preview lists only its recognised values.
"""

_STAFF = word_set(
    """teacher editingteacher instructor lecturer professor prof tutor TA GSI GTA UTA grader staff
    faculty teaching Tutorin Kurstutor Kursadministrator Dozent Dozentin Dozierende Lehrer Lehrerin
    Lehrende Lehrender Lehrkraft Trainer Trainerin Kursleiter Kursleiterin Übungsleiter tuteur
    enseignant enseignante docent docente profesor profesora TeacherEnrollment TaEnrollment"""
)
_STAFF_OR_TEAM_ROLE = word_set(
    """manager admin administrator assistant Assistent Assistentin reader marker Leiter Leiterin
    designer coordinator course-creator course-builder course-assistant course-manager
    course-administrator lab-assistant graduate-assistant"""
)
_EXCLUDED = word_set(
    """deleted dropped drop withdrawn withdrew withdraw withdrawal inactive suspended cancelled
    canceled removed rejected denied declined expired unenrolled unregistered deregistered
    disenrolled waitlist waitlisted waiting wait WL awaiting observer guest abgemeldet storniert
    abgelehnt Warteliste wartend exmatrikuliert zurückgetreten inaktiv gesperrt Gast attente
    désinscrit annulé suspendu baja espera retirado wachtlijst uitgeschreven ritirato
    cancelado trancado desistente abandon 退课"""
)
_UNMISTAKABLE = word_set(
    """dropped withdrawn withdrew waitlist waitlisted unenrolled deregistered abgemeldet storniert
    Warteliste exmatrikuliert désinscrit wachtlijst uitgeschreven ritirato 退课"""
)
_ACTIVE = word_set(
    """active enrolled registered admitted confirmed accepted approved current yes true aktiv
    angemeldet zugelassen eingeschrieben ja inscrit inscrite actif oui matriculado activo
    matriculada inscrito ativo ingeschreven iscritto iscritta attivo"""
)
_STUDENTS = word_set(
    """student students learner member participant StudentEnrollment Studentin Studierende
    Studierender Teilnehmer Teilnehmerin Kursmitglied Mitglied autor étudiant étudiante estudiante
    alumno studente undergraduate graduate freshman sophomore junior senior full part time"""
)
_TEAM_ROLES = word_set(
    """lead leader captain developer programmer coder engineer analyst tester architect researcher
    scribe writer presenter Teamleiter Teamleiterin Entwickler Entwicklerin"""
)
_FILLERS = word_set("in course team web officially fully currently")
_NEGATIONS = word_set("not no non never false nicht nein pas")
_UNSET = {"", "no", "n", "false", "0", "nein", "non"}
_SET = {"yes", "y", "true", "1", "x", "ja", "j", "oui"}


def is_exclusion(value: str) -> bool:
    """Return True if a short cell, such as "withdrawn", marks a person as not enrolled."""
    parts = normalised_words(value)
    if "@" in value or len(parts) > 3:
        return False
    return bool(_UNMISTAKABLE.intersection(parts)) or normalise(value) == "waitinglist"


def meaning_of_values(values: Collection[str]) -> Meaning:
    """Classify a column as STATUS, ROLE or NOTHING from its distinct values."""
    if len(values) > MAX_VALUES or any("@" in value for value in values):
        return Meaning.NOTHING
    found = {_recognise("", Meaning.ROLE, value, False) for value in values}
    keys = {normalise(value) for value in values}
    # A column such as "Notes" may record who has dropped the course.
    if any(
        is_exclusion(value) or _UNMISTAKABLE.intersection(normalised_words(value))
        for value in values
    ):
        return Meaning.STATUS
    if keys & _STUDENTS and Treatment.STAFF in found:
        return Meaning.ROLE
    has_exclusion = any(_EXCLUDED.intersection(normalised_words(value)) for value in values)
    return Meaning.STATUS if keys & (_ACTIVE - _SET) and has_exclusion else Meaning.NOTHING


def excluded_by_remark(
    table: Table, meanings: Sequence[Meaning], questions: Questions
) -> dict[int, str]:
    """Ask whether to leave out people with a remark such as "(withdrawn)" in a name or team cell.

    Returns the text of that cell for each excluded row, by line number.
    """
    found = {}
    for line, row in table.rows:
        for meaning, cell in zip(meanings, row, strict=True):
            if meaning in NAMES:
                remarks = re.findall(r"(?:[(\[*]| - )([^()\[\]*]+)", cell)
            else:
                remarks = (
                    [cell] if meaning == Meaning.TEAM and len(normalised_words(cell)) == 1 else []
                )
            if sum(map(bool, row)) > 1 and any(map(is_exclusion, remarks)):
                found[line] = cell
    if not found:
        return {}
    answer = questions.ask(
        "remarks",
        f"line {min(found)}",
        "Some people seem not to be enrolled:"
        f" {examples(f'“{cell}” on line {line}' for line, cell in found.items())}."
        " Should they be imported?",
        {"exclude": "No, leave them out", "import": "Yes, import them"},
        "exclude",
    )
    return found if answer == "exclude" else {}


def value_of(heading: str, cell: str) -> str:
    """Return the role or status value of a cell.

    Under a heading such as "Drop date", only the presence of a value matters. The result is then
    the heading itself, or "" if the cell is empty or means "no".
    """
    if _is_flag(heading):
        return "" if normalise(cell) in _UNSET else heading
    return " ".join(cell.split())


def _is_flag(heading: str) -> bool:
    return bool(FLAGS.intersection(normalised_words(heading))) and "status" not in normalised_words(
        heading
    )


def excluded_blocks(table: Table, questions: Questions) -> dict[int, str]:
    """Ask whether to leave out the people listed below subheadings such as "Waitlist".

    Returns the subheading of each excluded row, by line number.
    """
    found, heading = {}, ""
    for line, row in table.rows:
        texts = [text for text in row if text]
        if len(texts) == 1 and is_exclusion(texts[0]):
            answer = questions.ask(
                f"block-{line}",
                f"line {line}",
                f"Line {line} says “{texts[0]}”. Should the people below it be imported?",
                {"exclude": "No, leave them out", "import": "Yes, import them"},
                "exclude",
            )
            heading = texts[0] if answer == "exclude" else ""
        elif len(texts) == 1 and (
            set(normalised_words(texts[0])) & (_ACTIVE | TEAM_WORDS | SECTION_WORDS)
        ):
            heading = ""
        elif heading:
            found[line] = heading
    return found


def treatments(
    at: int, heading: str, meaning: Meaning, cells: Sequence[tuple[str, bool]], questions: Questions
) -> dict[str, Treatment]:
    """Ask the instructor what each distinct value in a role or status column means.

    Returns a mapping from each value to the choice for people with that value: import as students,
    import as staff, or leave out. `at` is the column index. `cells` has a pair for each person: the
    value, and whether the person is in a team.
    """
    counts = Counter(value for value, _ in cells)
    in_teams = {value for value, has_team in cells if has_team}
    known = {value: _recognise(heading, meaning, value, value in in_teams) for value in counts}
    values = [value for value in counts if value]
    if not values:
        return {}
    is_enrolment = bool(ENROLMENT_WORDS.intersection(normalised_words(heading)))
    is_yes_no = is_enrolment and {normalise(value) for value in values} <= _SET | _UNSET
    has_codes = is_enrolment and not re.search(r"\d", "".join(values))  # rather than dates
    if is_yes_no:
        known |= {
            v: Treatment.STUDENT if normalise(v) in _SET else Treatment.EXCLUDE for v in values
        }
    # In a column that also has "Enrolled", an unknown status probably does not mean enrolled.
    must_answer = (
        meaning == Meaning.STATUS
        and len(values) > 1
        and (
            has_codes
            or meaning_of(heading)
            or any(_ACTIVE & {*normalised_words(v)} for v in values)
        )
    )
    found = {}
    for value, count in counts.items():
        mentions_leaving = bool(_UNMISTAKABLE.intersection(normalised_words(value)))
        if len(counts) > MAX_VALUES and not (known[value] or mentions_leaving):
            continue
        is_doubtful = not known[value] and (bool(value) or is_yes_no)
        is_open = is_doubtful and (must_answer or is_yes_no or mentions_leaving)
        default = known[value] or ("" if is_open else Treatment.STUDENT)
        name = field_name("value", f"{at} {value}")
        label, column = value or "(empty)", heading or meaning.label
        answer = questions.answer(name, _CHOICES, default)
        questions.asked.append(
            Question(
                name,
                f"“{label}” under “{column}”",
                label,
                _CHOICES,
                answer,
                help=f"{counted(count, 'person', 'people')} · {column}",
                is_value=True,
                is_doubtful=is_doubtful,
            )
        )
        found[value] = Treatment(answer or Treatment.EXCLUDE)
    return found


def _recognise(heading: str, meaning: Meaning, value: str, has_team: bool) -> Treatment | None:
    if _is_flag(heading):
        return Treatment.EXCLUDE if value else Treatment.STUDENT
    parts = set(normalised_words(value))
    if parts & _EXCLUDED:
        # A sentence may be about someone else, as in "Her partner dropped the course".
        is_unclear = parts & (_ACTIVE | _NEGATIONS | PARTNERS) or len(parts) > 4
        is_unclear = is_unclear or ("for" in parts and not parts & _UNMISTAKABLE)
        return None if is_unclear else Treatment.EXCLUDE
    if parts & _NEGATIONS and (parts & _ACTIVE or parts <= _NEGATIONS):
        return Treatment.EXCLUDE
    if meaning == Meaning.ROLE:
        if parts & _STAFF or (normalise(value) in _STAFF_OR_TEAM_ROLE and not has_team):
            return Treatment.STAFF
    elif normalise(value) in _STAFF:  # Stud.IP lists roles under "Status"
        return Treatment.STAFF
    is_plain = parts - _FILLERS <= _ACTIVE | _STUDENTS
    is_plain = is_plain or (meaning == Meaning.ROLE and bool(parts & _TEAM_ROLES))
    return Treatment.STUDENT if parts and is_plain else None
