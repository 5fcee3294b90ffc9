"""Two terms in one platform, with the events of a term's end in a random order.

The instructor accepts whatever a page offers. The expectations come from the platform's own state.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from decimal import Decimal
from functools import partial

from django.test import Client

from tests.tournament.classroom.lti.fake_platform import FIRST, SECOND, THIRD
from tests.tournament.classroom.lti.steps import launch, path_of, signed_in, submit, submit_anyway
from tests.tournament.classroom.rosters.import_helpers import import_roster
from tournament.classroom.courses.lifecycle import archive, create_course
from tournament.classroom.grades import override_services
from tournament.classroom.grades.comparison.preview import NO_TEAM
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.grades.models import Grading
from tournament.classroom.lti.models import SentGrade
from tournament.domain.courses.models import Course, Enrolment

TOTAL = "Term grade"


@dataclass
class Term:
    """The two terms have no mark in common, so a grade in the platform shows whose it is."""

    course: Course
    possible_marks: range
    sends_total: bool
    sections: str = ""
    students: dict[str, str] = field(default_factory=dict)  # the section by user ID
    columns: dict[str, Grading] = field(default_factory=dict)
    marks: dict[str, dict[str, int]] = field(default_factory=dict)
    records: int = 0

    @property
    def url(self):
        return self.course.get_absolute_url()

    @property
    def expected(self):
        """The path and the grades of what should be in the platform, by the column's label."""
        if self.sends_total and self.marks:
            totals = {user_id: 5 * mark for user_id, mark in self.marks["Report"].items()}
            return {TOTAL: (f"{self.url}instructor/gradebook/", totals)}
        return {
            name: (one.get_absolute_url(), self.marks[name]) for name, one in self.columns.items()
        }


class TwoTerms:
    def __init__(self, book, platform, chance):
        self.book, self.staff, self.platform, self.chance = book, book.staff, platform, chance
        self.old = Term(book.course, range(1, 10), chance.random() < 0.5, FIRST)
        self.terms, self.accounts, self.shared_browser = [self.old], {}, Client()
        platform.short_names = {FIRST: "AI-26", SECOND: "AI-26E", THIRD: "AI-27"}
        platform.titles[THIRD] = platform.titles[FIRST]
        self.rita = platform.add("Rita", "Again", "rita", sections=SECOND)
        import_roster(self.staff, "Name,Email\nIvy Absent,ivy@uni.example")
        self.absent = Enrolment.objects.get(email="ivy@uni.example")
        Course.objects.update(is_private=True, anyone_joins=False)
        book.course.refresh_from_db()
        self.connect(self.old, SECOND)
        self.grade(self.old, "Report")

    def events(self):
        """Yield each event's name and function, in an order in which they can happen."""
        old, terms = self.old, self.terms
        waiting = {
            "copy": (partial(self.platform.copy_course, FIRST, THIRD), []),
            "create": (self.create_course, []),
            "connect the copy": (self.connect_copy, ["copy", "create"]),
            "add a column": (partial(self.grade, old, "Practice"), []),
            "correct": (partial(self.grade, old, "Report"), []),
            "unenrol": (self.unenrol, []),
            "hide an activity": (partial(self.replace_activity, is_deleted=False), []),
            "delete an activity": (partial(self.replace_activity, is_deleted=True), []),
            "end the first": (partial(self.end, FIRST), []),
            "end the second": (partial(self.end, SECOND), []),
            "archive": (lambda: archive(course=old.course), ["add a column", "correct", "unenrol"]),
            "reuse the second": (self.reuse, ["archive", "end the second", "connect the copy"]),
            "grade the next": (lambda: self.grade(terms[1], "Report"), ["connect the copy"]),
            "add another column": (lambda: self.grade(terms[1], "Practice"), ["grade the next"]),
        }
        while waiting:
            ready = [name for name, (_, needs) in waiting.items() if not waiting.keys() & needs]
            name = self.chance.choice(ready)
            yield name, waiting.pop(name)[0]
            self.old.course.refresh_from_db()

    # --- Events ---

    def create_course(self):
        course = create_course(name="Next term", owner=self.book.ada, follows=self.old.course)
        self.terms.append(Term(course, range(11, 20), not self.old.sends_total))

    def connect_copy(self):
        self.platform.add("Nico", "Next", "nico", sections=THIRD)
        self.platform.people[self.rita].sections += THIRD
        self.connect(self.terms[1], THIRD)

    def reuse(self):
        self.platform.add("Olaf", "Later", "olaf", sections=SECOND)
        self.old.sections = FIRST
        page = launch(self.platform, self.platform.tess, self.staff, SECOND)
        link = re.search(r'href="([^"]+)">connect the link', page.text)[1]
        self.connect(self.terms[1], SECOND, self.staff.get(link))
        if self.terms[1].marks:
            self.grade(self.terms[1], "Report")

    def connect(self, term, section, page=None):
        page = page or launch(self.platform, self.platform.tess, self.staff, section)
        assert path_of(submit(page, course=term.course.pk)).startswith(term.url)
        term.sections += section
        self.sync(term)

    def sync(self, term):
        page = self.staff.get(f"{term.url}instructor/people/sync/")
        assert {one.lti_id for one in page.context["plan"].missing} <= {self.platform.lin}
        submit(page, **{"import": page.context["plan"].digest})
        for section in term.sections:
            term.students |= dict.fromkeys(self.active(section), section)

    def grade(self, term, name):
        if name not in term.columns:
            ada = self.book.ada
            column = manual.create(course=term.course, name=name, maximum=Decimal(20), actor=ada)
            Grading.objects.filter(pk=column.pk).update(weight=int(name == "Report"))
            term.columns[name] = Grading.objects.get(pk=column.pk)
        is_first, column, marks = (
            not term.marks,
            term.columns[name],
            term.marks.setdefault(name, {}),
        )
        for user_id in term.students.keys() - marks.keys() or [self.chance.choice(sorted(marks))]:
            others = [one for one in term.possible_marks if one != marks.get(user_id)]
            marks[user_id] = others[int(user_id[-1], 16) % len(others)]
            person = term.course.enrolments.get(lti_id=user_id)
            seen = override_services.version_of(override_services.override_of(column, person))
            cell = {"grading": column, "person": person, "seen": seen, "actor": self.book.ada}
            override_services.enter(**cell, text=str(marks[user_id]))
        self.book.clock.shift(2)
        page = submit(self.staff.get(f"{column.get_absolute_url()}publish/"), only=NO_TEAM)
        if is_first and not term.sends_total:
            page = self.staff.get(page.context["totals"].choices[0].url)
        counts = page.context["plan"].counts
        sent = self.book.finish(submit_anyway(page)).context["sent"]
        assert (sent.confirmed, len(sent.gaps)) == (counts.current + counts.ready, counts.left_out)
        assert not counts.undecided

    def unenrol(self):
        self.platform.move(self.platform.lin, "")
        self.sync(self.old)

    def end(self, section):
        for user_id in self.active(section):
            self.platform.people[user_id].ended += section
        if not self.old.course.archived_at:
            path, _ = self.chance.choice(list(self.old.expected.values()))
            assert self.staff.get(f"{path}send/").status_code == 200
            self.sync(self.old)

    def replace_activity(self, *, is_deleted):
        term = self.chance.choice([one for one in self.terms if one.sections])
        section, platform = self.chance.choice(term.sections), self.platform
        platform.replace_activity(section, is_deleted=is_deleted)
        offered = self.offered(term)
        assert section in [
            platform.section_at(one.url) for one in offered.course_pages + offered.links
        ]
        launch(platform, platform.tess, section=section)
        assert section in [platform.section_at(one.url) for one in self.offered(term).links]

    # --- What must hold after each event ---

    def check(self):
        for section in (FIRST, SECOND, THIRD):
            term = next((one for one in self.terms if section in one.sections), None)
            self.check_teacher(term, section)
            for user_id in self.active(section) if term else ():
                self.check_student(term, section, user_id)
        for term in self.terms:
            self.check_grades(term)

    def check_teacher(self, term, section):
        page = launch(self.platform, self.platform.tess, self.staff, section)
        if term:
            assert (signed_in(page), path_of(page)) == (self.book.ada, f"{term.url}instructor/")
        elif only := page.context["only"]:
            assert only.course != self.old.course
        else:
            assert path_of(submit(page)) == "/lti/connect/"

    def check_student(self, term, section, user_id):
        browser = self.chance.choice([Client(), self.shared_browser])
        if self.chance.random() < 0.5:
            pages = [f"{one.url}leaderboard/" for one in self.terms if one is not term]
            pages += [f"/join/{self.absent.token}/", f"{term.url}instructor/"]
            browser.post("/accounts/sign-out/")
            browser.get(self.chance.choice(pages), follow=True)
        page = launch(self.platform, user_id, browser, section)
        assert (page.status_code, path_of(page)) == (200, f"{term.url}my-team/")
        assert signed_in(page) == self.accounts.setdefault(user_id, signed_in(page))
        assert signed_in(page).enrolments.get(course=term.course).lti_id == user_id

    def check_grades(self, term):
        for label, (path, grades) in term.expected.items():
            there = [one for one in grades if grades[one] in self.scores(term, one, label)]
            page = self.staff.get(f"{path}sent/")
            assert page.context["sent"].confirmed == len(there)
            assert {gap.lti_id for gap, _ in page.context["gaps"]} - {""} == {*grades} - {*there}
        if term.sends_total:
            marks = (self.scores(term, one, name) for name in term.marks for one in term.students)
            assert not set().union(*marks) & set(term.possible_marks)
        records = SentGrade.objects.filter(person__course=term.course).exclude(stored=None).count()
        assert records >= term.records
        term.records = records

    # --- Helpers ---

    def active(self, section):
        listed = (one["user_id"] for one in self.platform.members(section))
        return [one for one in listed if self.platform.people[one].role == "student"]

    def scores(self, term, user_id, label):
        platform = self.platform
        columns = platform.columns_of(term.students[user_id])
        cells = [(one, user_id) for one in columns if platform.columns[one]["label"] == label]
        return {platform.entries[one].score for one in cells if one in platform.entries}

    def offered(self, term):
        return Client().get("/accounts/sign-in/", {"next": term.url}).context["platform"]
