"""Tests that every import and search finds a person by the same spellings of their name."""

import random
import unicodedata
from itertools import product
from unittest.mock import Mock

import pytest

from tests.tournament.classroom.rosters.import_helpers import import_roster
from tests.tournament.classroom.tables import spellings
from tournament.classroom.grades.gradebook.listing import find_students
from tournament.classroom.grades.manual.students import StudentFinder
from tournament.classroom.grades.platform_export.matching import find_person
from tournament.classroom.lti.accounts import Visitor
from tournament.classroom.lti.messages import Member
from tournament.classroom.lti.models import Platform
from tournament.classroom.rosters.import_plan import plan_import
from tournament.classroom.rosters.row_parser import read_lines
from tournament.classroom.submission_downloads.contents import FoundTeam, Person
from tournament.classroom.submission_import.people_matching import SubmitterMatcher
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.person_index import PersonIndex
from tournament.classroom.tables.table_reader import Table
from tournament.core.errors import Refusal
from tournament.domain.accounts.name_search import Identified, Likeness, NameIndex, likeness
from tournament.domain.agents.enrolled_people import people

COLUMNS = [Meaning.FIRST, Meaning.LAST, Meaning.EMAIL, Meaning.NUMBER]


@pytest.fixture
def enrol(client_of, ada, course):
    def enrol(names):
        rows = [f"{given},{family},s{n}@uni.example,{7000 + n}" for n, (given, family) in names]
        import_roster(client_of(ada), "\n".join(["First name,Last name,Email,Student ID", *rows]))
        return list(course.enrolments.filter(role="student").order_by("number"))

    return lambda *names: enrol(enumerate(names))


def submitter(students, name):
    team = Mock(spec=FoundTeam, key="moodle:1", people=[Person(name=name)])
    return SubmitterMatcher(students).match(team)[0]


def visitor(course, given, family, number=""):
    member = Member("9", "Student", given, family, "other@uni.example", "", number)
    return Visitor(Platform(), member, course)


@pytest.mark.parametrize("seed", range(20))
def test_a_name_is_found_in_either_direction_and_only_for_its_owner(seed):
    chance = random.Random(seed)
    names = spellings.people(chance, 24)
    written = [f"{given[0]} {family[0]}" for given, family in names]
    typed = [
        chance.choice(["{} {}", "{1}, {0}", " {1}\N{NO-BREAK SPACE}{0}.", "{1}{0}"]).format(
            *(spellings.typed(chance, word) for word in name)
        )
        for name in names
    ]
    for stored, wanted in ((written, typed), (typed, written)):
        index = NameIndex(enumerate(stored))
        for least in (Likeness.SAME, Likeness.ONE_WORD):
            assert [index.find(one, least) for one in wanted] == [[n] for n in range(24)]


@pytest.mark.parametrize(
    ("wanted", "name", "expected"),
    [
        ("Xiaoming Wang", "Wang Xiao Ming", Likeness.SAME),
        ("王小明", "小明 王", Likeness.SAME),
        ("Anne Ber\N{SOFT HYPHEN}g", "Berg Anne", Likeness.SAME),
        ("Joerg Baer Mueller Goetz Jaeger", "Jörg Bär Müller Götz Jäger", Likeness.SAME),
        ("Anna Mueller", "Anna Maria Müller", Likeness.FEWER_WORDS),
        ("Søren Aabye Berg", "Soren Berg", Likeness.MORE_WORDS),
        ("Anna Muller", "Anna Mueller", Likeness.ONE_WORD),
        ("Li Nan", "Lin An", Likeness.NONE),
        ("राम", "रीमा", Likeness.NONE),
        ("ゴトウ", "コトウ", Likeness.NONE),
        ("-", "?", Likeness.NONE),
    ],
)
def test_different_names_stay_apart(wanted, name, expected):
    assert likeness(wanted, name) == expected
    assert NameIndex([(1, name)]).find(wanted) == [1] * (expected == Likeness.SAME)


@pytest.mark.parametrize("seed", range(4))
def test_every_import_and_search_accepts_the_same_spellings(seed, enrol, course):
    chance = random.Random(seed)
    names = spellings.people(chance, 12)
    students = enrol(*((given[0], family[0]) for given, family in names))
    marks = StudentFinder(course.pk)
    for student, words in zip(students, names, strict=True):
        given, family = (spellings.typed(chance, word) for word in words)
        name = f"{given} {family}"
        assert marks.find({Meaning.NAME: name}) == [(name, student, True)]
        assert submitter(students, name).person == student
        assert list(people(course, search=f"{family}, {given}")) == [student]
        assert find_students(course, search=name) == [student.pk]
        assert visitor(course, given, family, student.number).entry() == student
        table = Table([""] * 4, [(1, [given, family, "new@uni.example", student.number])])
        plan = plan_import(course, read_lines(table, COLUMNS), COLUMNS, Questions())
        assert ([step.person for step in plan.steps], plan.questions) == ([student], [])


@pytest.mark.parametrize("seed", range(20))
def test_a_name_that_is_typed_exactly_finds_its_owner_among_all_other_spellings(seed):
    chance, names = random.Random(seed), {}
    for given, family in spellings.people(chance, 24):
        for words in product(given, family):
            for name in (" ".join(words), " ".join(reversed(words))):
                names[unicodedata.normalize("NFKC", name).casefold()] = name
    stored = chance.sample(sorted(names.values()), len(names) * 2 // 3)
    index = NameIndex(enumerate(stored))
    for at, name in enumerate(stored):
        typed = unicodedata.normalize(chance.choice(["NFC", "NFD"]), name)
        assert index.identify(f" {typed.replace(' ', '  ')} ") == Identified([at])


def test_every_import_gives_students_with_similar_names_their_own_rows(enrol, course):
    names = [("Anna", "Müller"), ("Anna", "Mueller"), ("Thúy", "Lê"), ("Thùy", "Lê")]
    students, marks = enrol(*names), StudentFinder(course.pk)
    for student, (given, family) in zip(students, names, strict=True):
        for name in (f"{given} {family}", f"{family}, {given}".upper()):
            assert marks.find({Meaning.NAME: name}) == [(name, student, True)]
            assert submitter(students, name).person == student


def test_two_students_whom_a_spelling_fits_are_never_chosen_between(enrol, course):
    students = enrol(("Thúy", "Lê"), ("Thùy", "Lê"))
    with pytest.raises(Refusal, match=r"Thuy Le.*Thùy Lê.*Thúy Lê"):
        StudentFinder(course.pk).find({Meaning.NAME: "Thuy Le"})
    match = submitter(students, "Thuy Le")
    assert (match.person, list(match.candidates)) == (None, students)


@pytest.mark.parametrize("is_the_student", [True, False])
def test_a_name_with_other_accents_needs_an_answer(enrol, course, client_of, ada, is_the_student):
    students = hung, anna = enrol(("Hùng", "Trần"), ("Anna", "Berg"))
    match = submitter(students, "Hưng Trần")
    assert (match.person, match.candidates, "Hưng" in match.doubt) == (None, (hung,), True)

    staff, url = client_of(ada), "/instructor/gradebook/columns/new/"
    form = {"name": "Report", "maximum": 20, "cells": "Name,Report\nHưng Trần,12\nAnna Berg,13"}
    plan = staff.post(url, form | {"skips_unknown": "on"}).context["plan"]
    (question,) = plan.questions
    assert (question.answer, "Hưng Trần" in question.text) == ("", True)
    assert staff.post(url, form | {"confirmed": plan.digest}).status_code == 422

    form[question.name] = list(question.choices)[0 if is_the_student else -1]
    assert staff.post(url, form | {"skips_unknown": "on"}).status_code == 302
    marked = {one.person for one in course.gradings.get().overrides.all()}
    assert marked == ({hung, anna} if is_the_student else {anna})


def test_a_name_alone_claims_no_roster_entry_and_gets_no_exported_grade(enrol, course):
    students = enrol(("Søren", "Berg"))
    assert visitor(course, "Søren", "Berg").entry() is None
    assert find_person(PersonIndex(students), {Meaning.NAME: "Søren Berg"})[0] is None
    table = Table([""] * 4, [(1, ["Søren", "Berg", "new@uni.example", ""])])
    assert plan_import(course, read_lines(table, COLUMNS), COLUMNS, Questions()).new
