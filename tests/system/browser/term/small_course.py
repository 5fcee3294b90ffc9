"""The site of `site.py`, with the steps of a weekly league of 14 students in six teams."""

from __future__ import annotations

import os
import sys
from datetime import time
from decimal import Decimal

import django

from tests.system.browser.term import site
from tests.system.browser.term.site import DAY, DEADLINE, HOUR
from tests.tournament.classroom.marks.schemes import parts_of

TEAMS = {
    "Alder": ("Ana Alt", "Ben Berg", "Cy Chen"),
    "Birch": ("Di Diaz", "Ed Eng"),
    "Cedar": ("Flo Fry", "Gus Gray", "Hal Hart"),
    "Damson": ("Ivy Ito", "Jo Jones"),
    "Elder": ("Kim Kaya", "Lou Lund"),
    "Fir": ("Max Moor", "Nia Novak"),
}


class SmallCourse(site.Term):
    def reach_third_release(self) -> None:
        """Since the second release, Gus has moved to Birch and Ben has got an override."""
        from tests.tournament.classroom.grades.publishing import release
        from tests.tournament.simulated_term import play_quickly, play_to_completion
        from tournament.classroom.grades import override_services
        from tournament.classroom.teams import assignment
        from tournament.domain.agents.models import Team
        from tournament.domain.courses.models import Enrolment
        from tournament.domain.tournaments.models import HIDDEN, Tournament

        self._set_up_league()
        for week in range(2):
            self.clock.move_to(DEADLINE + 7 * week * DAY + HOUR)
            play_to_completion(play_quickly)
        release(self.league, self.ada)
        ben, gus = (Enrolment.objects.get(login=login) for login in ("ben", "gus"))
        assignment.move(course=gus.course, user=gus.user, to=Team.objects.get(name="Birch"))
        override_services.enter(grading=self.league, person=ben, text="90", seen="", actor=self.ada)
        self.clock.move_to(DEADLINE + 14 * DAY + HOUR)
        play_to_completion(upset=True)
        Tournament.objects.filter(night=(DEADLINE + 14 * DAY).date()).update(shown_until=HIDDEN)
        self.calculate_grades()

    def add_report(self) -> None:
        from tournament.classroom.grades import override_services
        from tournament.classroom.grades.manual import services
        from tournament.domain.courses.models import CourseRole

        course = self.league.course
        report = services.create(course=course, name="Report", maximum=Decimal(20), actor=self.ada)
        for mark, one in enumerate(course.enrolments.filter(role=CourseRole.STUDENT), 6):
            override_services.enter(
                grading=report, person=one, text=str(mark), seen="", actor=self.ada
            )

    def _set_up_league(self) -> None:
        from django.test import Client

        from tests.tournament.classroom.rosters.import_helpers import import_roster
        from tests.tournament.pipeline.real_tournament import LAYOUTS
        from tournament.classroom.grades.models import Grading
        from tournament.classroom.series.services import create_series
        from tournament.domain.accounts.models import User
        from tournament.domain.courses.models import FIRST, Course

        self.add_instructor()
        self.ada, staff = User.objects.get(username="ada"), Client()
        staff.force_login(self.ada)
        people = [(name, name.split()[0].lower(), team) for team in TEAMS for name in TEAMS[team]]
        rows = [f"{name},{login}@uni.example,{login},{team}" for name, login, team in people]
        import_roster(staff, "\n".join(["Name,Email,Login,Team", *rows]))
        self._submit(*TEAMS)
        course = Course.objects.get(pk=FIRST)
        series = create_series(
            course=course,
            name="Weekly league",
            at=time(DEADLINE.hour),
            also=[str((DEADLINE + 7 * week * DAY).date()) for week in range(5)],
            pattern={"layouts": LAYOUTS, "length": 24, "rounds": 1},
        )
        rules = {"parts": parts_of(participation=40, points=60), "best_runs": 3, "weight": 1}
        self.league = Grading.objects.create(
            course=course, series=series, name=series.name, **rules
        )


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    site.main(int(sys.argv[1]), SmallCourse)
