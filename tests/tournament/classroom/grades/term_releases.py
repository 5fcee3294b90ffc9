"""The releases of a random term, and the comparison of their grades with `term_model`."""

import re

import lxml.html
import pytest

from tests.tournament.classroom.grades.publishing import confirm_release
from tests.tournament.classroom.grades.term_model import (
    EXCUSED,
)
from tournament.classroom import release
from tournament.classroom.grades import (
    calculated,
    selectors,
)
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.comparison.causes import causes_of
from tournament.classroom.grades.comparison.steps import UNKNOWN
from tournament.classroom.grades.gradebook.cells import Columns, load_cells
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.run_results import results_of


class Releases:
    """A part of `random_term.Term`, which sets the attributes."""

    def check_runs(self):
        """Check that the runs that nobody has named have kept their percentages."""
        cups = {run: self.tournament_of(run) for run in self.model.runs}
        results = {one: results_of(list(cups.values()), own) for one, own in self.leagues.items()}
        for run, cup in cups.items():
            entered = dict(cup.entries.values_list("team", "agent__sha256"))
            assert {team: entered[self.teams[team].pk][0] for team in run.code} == run.code
            assert cup.rules == run.game
            for column, own in results.items():
                marks = {team: own[cup.pk][self.teams[team].pk].marks for team in run.code}
                if column is run.column:
                    self.check_marks(run, marks)
                else:
                    assert set(marks.values()) == {None}
        self.model.named.clear()

    def check_marks(self, run, marks):
        shares = {team: float(100 * value / run.column.terms.most) for team, value in marks.items()}
        if run in self.run_marks and run not in self.model.named:
            assert shares == pytest.approx(self.run_marks[run], abs=0.0101)
        self.run_marks[run] = shares
        assert marks == {team: self.model.marks(run, team) for team in run.code}

    def check_reasons(self, column, rows):
        """The reasons that the release showed account for each change, and students get them."""
        stored = {one.person_id: one for one in column.grades.all()}
        days = {str(run.pk): f"{run.night:%-d %b} " for run in self.series.nights.all()}
        for row in rows:
            if row.is_kept or not (row.old and row.new):
                continue
            steps, grade = causes_of(row), stored[row.person.pk]
            assert sum(step.effect for step in steps) == grade.value - row.old.value
            assert not any(UNKNOWN.lower() in step.text.lower() for step in steps)
            old, new = row.old.run_marks or {}, grade.run_marks or {}
            for run in {*old, *new} if row.old.most == grade.most else ():
                is_listed = any(step.text.startswith(days[run]) for step in steps)
                assert is_listed or old.get(run) == new.get(run)
            if steps:
                assert [one["text"] for one in grade.changes["steps"]] == [s.text for s in steps]

    def release_at_random(self):
        for column, grading in self.leagues.items():
            assert self.by_student(calculate_grades(grading)) == self.model.values(column)
        if self.timing.random() >= self.releases:
            return
        if self.timing.random() < 0.4:
            self.follow_yellow_button()
        elif self.model.runs and self.timing.random() < 0.6:
            if column := self.timing.choice(self.model.runs).column:
                self.release_league(column, is_partial=self.timing.random() < 0.3)
        elif self.model.report.grades():
            self.release_report()

    def follow_yellow_button(self):
        """Release what the dashboard asks for, with each page's defaults, until it asks no more."""
        self.staff.force_login(self.ada)
        for grading in self.course.gradings.all():
            calculated.refresh(grading)
        while re.search("/(release|publish)/", url := self.yellow_button()):
            before = self.public_state()
            confirm_release(self.staff, url)
            assert self.public_state() != before, url
            for run in (one for one in self.model.runs if one.is_hidden):
                run.is_hidden = self.tournament_of(run).withholds
                assert run.is_hidden or not run.gets_late_code
            for column, grading in self.leagues.items():
                # The page leaves out the teams that have extra time, which the model does not know.
                if self.public_state()[1][grading.pk] != before[1][grading.pk]:
                    self.release_league(column, runs=[])
                calculated.refresh(grading)
        assert all(run.gets_late_code for run in self.model.runs if run.is_hidden)
        for column, grading in self.leagues.items():
            runs = self.model.graded(column)
            if runs and not any(run.gets_late_code for run in runs):
                assert not selectors.preview_of(Grading.objects.get(pk=grading.pk)).differs

    def yellow_button(self):
        page = lxml.html.fromstring(self.staff.get(f"/courses/{self.course.slug}/instructor/").text)
        return "".join(page.xpath("//main//a[contains(@class, 'button-main')]/@href"))

    def public_state(self):
        fields = ("person", "value", "reason", "is_provisional")
        grades = {one.pk: {*one.grades.values_list(*fields)} for one in self.course.gradings.all()}
        return {one.pk for one in self.course.tournaments.all() if one.withholds}, grades

    def release_ungraded_runs(self):
        runs = [run for run in self.model.runs if run.is_hidden and not run.column]
        release.release(runs=list(map(self.tournament_of, runs)), actor=self.ada, confirmed=True)
        for run in runs:
            run.is_hidden = False

    def release_league(self, column, *, runs=None, is_partial=False, lowers=False):
        """A partial release leaves the column's latest run hidden, unless it is the only one."""
        model, grading, graded = self.model, self.leagues[column], self.model.graded(column)
        runs = ((graded[:-1] if is_partial else []) or graded) if runs is None else runs
        hidden = [self.tournament_of(run) for run in runs if run.is_hidden]
        for run in runs:
            run.is_hidden = False
        if lowers:
            model.allow_lowering(column)
        former = [one.user.notices for one in self.course.enrolments.filter(has_left=True)]
        notices = [one.count() for one in former]
        expected, kept = model.release_league(column)
        self.release(grading, expected, hidden, kept, lower=["all"] * lowers)
        assert [one.count() for one in former] == notices
        with_results = {who for who, (result, _) in column.released.items() if result is not None}
        provisional = {who for who in with_results if not column.final_results[who]}
        assert set(self.by_student(grading.grades.filter(is_provisional=True))) == provisional

    def release_report(self):
        self.release(self.report, self.model.report.grades())

    def release(self, column, expected, runs=(), kept=(), **options):
        later = release.after_release(Grading.objects.get(pk=column.pk), runs)
        preview = selectors.preview_of(later, calculate_grades(later))
        release.release(
            runs=runs,
            actor=self.ada,
            grading=column,
            seen=preview.digest,
            confirmed=True,
            **options,
        )
        if column.series_id:
            lowered = [row.without_keeping() for row in preview.rows]
            self.check_reasons(column, lowered if options.get("lower") else preview.rows)
        assert self.by_student(column.grades.all()) == expected
        calculated.refresh(column)
        assert not Grading.objects.get(pk=column.pk).has_unpublished_changes
        cells = load_cells(Columns.of(self.course))
        for who, value in expected.items():
            person = self.person(who)
            own = selectors.own_grades(person.user_id, self.course)
            assert [shown(one) for one in own if one.grading == column] == [value]
            cell = cells[person.pk][column.pk]
            assert (shown(cell), cell.is_outdated, cell.is_kept) == (value, False, who in kept)

    def by_student(self, grades):
        names = {address: who for who, address in self.address.items()}
        return {names[one.person.address]: shown(one) for one in grades}

    def released(self):
        """A student who has left keeps an earlier release's grade, and is therefore left out."""
        return {
            one.name: self.by_student(one.grades.filter(person__has_left=False))
            for one in self.course.gradings.all()
        }


def shown(grade):
    return EXCUSED if grade.is_excused else grade.value
