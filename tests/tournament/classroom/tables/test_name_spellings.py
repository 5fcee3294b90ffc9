"""Tests that marks and submissions go to the student whose name is spelt most closely."""

from decimal import Decimal
from unittest.mock import Mock

import pytest

from tournament.classroom.grades.manual.import_plan import plan_import
from tournament.classroom.grades.manual.sheet import read_file
from tournament.classroom.grades.models import Grading
from tournament.classroom.submission_downloads.contents import Person
from tournament.classroom.submission_import.people_matching import SubmitterMatcher
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST, Enrolment

ASKS = None
SPELLINGS = {
    "Anna Müller; Anna Mueller": {
        0: "Anna Müller; Müller, Anna; Anna Muller",
        1: "Anna Mueller; ANNA MUELLER",
    },
    "Jörg Müller; Jörg Mueller": {0: "Jorg Muller", 1: "Jorg Mueller", ASKS: "Joerg Mueller"},
    "Jörg Müller": {0: "Joerg Mueller; jörg  MÜLLER; Müller Jörg; Jorg Müller", ASKS: "Jörg"},
    "Thúy Lê; Thùy Lê": {0: "Thúy Lê; Thuý Lê", 1: "Lê Thùy", ASKS: "Thuy Le; Thủy Lê"},
    "Hùng Trần": {0: "Hung Tran; Hùng Tran", ASKS: "Hưng Trần"},
    "Łukasz Wójcik; Lukasz Wojcik": {0: "Łukasz Wójcik", 1: "Lukasz Wojcik"},
    "Søren Berg": {0: "Soren Berg; Soeren Berg"},
    "Ștefan Işık": {0: "Ştefan Işık; ŞTEFAN IŞIK; Stefan Isik"},  # noqa: RUF001
    "Li Wei; Wei Li": {0: "Li Wei", ASKS: "Wei, Li"},
    "Xiao_Ming Wang; Xiaoming Wang": {0: "Xiao Ming Wang", 1: "Wang Xiaoming"},
    "Anna Berg; Anna Berg": {ASKS: "Anna Berg"},
    "Anna Berg; ANNA BERG": {ASKS: "Anna Berg"},
    "Mary O'Brien-Smith": {
        0: "Mary O\N{RIGHT SINGLE QUOTATION MARK}Brien Smith; Mary OBrien-Smith"
    },
    "Фёдор Достоевский": {0: "Федор Достоевский; ДОСТОЕВСКИЙ ФЁДОР"},
    "علی کریمی": {0: "علی کریمی; علي كريمي"},
    "小明 王": {0: "王小明; 王 小明"},
}
"""For each class, the spellings that mean its first or second student. `_` joins given names."""


def enrol(number, name):
    first, last = name.split(" ")
    user = User.objects.create(username=f"s{number}", email=f"s{number}@uni.example")
    fields = {"role": "student", "first_name": first.replace("_", " "), "last_name": last}
    Enrolment.objects.filter(user=user).update(**fields)
    return Enrolment.objects.get(user=user)


@pytest.mark.django_db
@pytest.mark.parametrize("roster", SPELLINGS)
def test_the_closest_spelling_wins_and_a_doubt_is_a_question(roster):
    students = [enrol(*one) for one in enumerate(roster.split("; "))]
    column = Grading.objects.create(course_id=FIRST, name="Report", manual_maximum=Decimal(20))
    for number, spellings in SPELLINGS[roster].items():
        meant = None if number is ASKS else students[number]
        for typed in spellings.split("; "):
            sheet = read_file(f'Name,Report\n"{typed}",12\n'.encode(), "Report")
            plan = plan_import(column, sheet)
            assert (list(plan.awards) if plan.is_complete else [None]) == [meant], typed
            team = Mock(key="moodle:1", people=[Person(name=typed)])
            assert [one.person for one in SubmitterMatcher(students).match(team)] == [meant], typed
