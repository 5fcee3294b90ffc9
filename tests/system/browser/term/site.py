"""A site in one process, with a movable clock and made-up results, for a term in a browser.

    python -m tests.system.browser.term.site PORT

The process reads the name of a step from each line of its input, runs the step and answers
"done". The test cannot run these steps itself, because Django rejects database
access while Playwright's event loop is running.
"""

from __future__ import annotations

import os
import sys
import threading
from datetime import UTC, datetime, timedelta

import django
import time_machine

from tests.seed_site import PASSWORD
from tests.tournament.classroom.marks.schemes import parts_of

DEADLINE = datetime(2027, 3, 2, 12, tzinfo=UTC)
HOUR, DAY = timedelta(hours=1), timedelta(days=1)
ROSTER = """Name,Email,Login,Team
Ana Alt,ana.alt@uni.example,st01,
Ed Eng,ed@uni.example,st02,Hares
Flo Fry,flo@uni.example,st03,Hares
Cy Chen,cy@uni.example,st04,Larks
Di Diaz,di@uni.example,st05,Foxes
"""


class Term:
    """The events of the term that do not happen in the instructor's browser."""

    def __init__(self) -> None:
        self.clock = time_machine.travel(DEADLINE - DAY).start()

    def add_instructor(self) -> None:
        """Leave the site as an operator hands it over: empty, apart from one account."""
        from tournament.classroom import accounts

        accounts.sign_up(username="ada", email="ada@home.example", password=PASSWORD)
        accounts.make_instructor(name="ada")

    def students_submit(self) -> None:
        """Check the baselines, and give each team a submission. Without a roster, two form."""
        from tournament.classroom import accounts
        from tournament.classroom.teams.membership import create_team
        from tournament.core.background import work_queue
        from tournament.domain.agents.models import Check, Team
        from tournament.domain.courses.models import FIRST
        from tournament.pipeline.submissions import checks

        for pk in Check.objects.filter(state="queued").values_list("pk", flat=True):
            work_queue.run(checks.KIND, pk)
        teams = Team.objects.filter(is_baseline=False)
        for name in () if teams.exists() else ("Owls", "Hares"):
            user = accounts.sign_up(username=name, email=f"{name}@home.example", password=PASSWORD)
            create_team(user=user, name=name, course=FIRST)
        self._submit(*teams.values_list("name", flat=True))

    def play_league(self) -> None:
        """Let the weeks pass. Every run starts by itself, and its extra time runs out."""
        from tests.tournament.simulated_term import play_to_completion, tick
        from tournament.classroom.series.models import Series

        series = Series.objects.get()
        for day in series.days:
            for wait in (HOUR, 3 * DAY):
                self.clock.move_to(series.moment(day) + wait)
                tick()
                play_to_completion()
        self.calculate_grades()

    def play_half_a_season(self) -> None:
        from tests.system.browser.term.seasons import play_half_a_season

        play_half_a_season(self.clock)

    def play_a_large_season(self) -> None:
        from tests.system.browser.term.seasons import play_a_large_season

        play_a_large_season(self.clock)

    def finish_term(self) -> None:
        """Leave a played league with a holiday, a final with marks, and a manual column."""
        from datetime import date, time

        from tests.tournament.pipeline.real_tournament import LAYOUTS
        from tournament.classroom.series.services import create_series
        from tournament.domain.courses.models import FIRST, Course
        from tournament.domain.tournaments.models import HIDDEN
        from tournament.pipeline.planning.drafts import create_tournament

        course = Course.objects.get(pk=FIRST)
        course.name, course.time_zone = "AI, spring 2027", "Europe/Berlin"
        course.save()
        league = create_series(
            course=course,
            name="Weekly league",
            at=time(23, 59),
            first_day=date(2027, 3, 1),
            last_day=date(2027, 4, 1),
            weekdays=[3],
            without=["2027-03-25"],
            shown_until=HIDDEN,
            pattern={"rounds": 1},
        )
        final = create_tournament(
            course=course,
            name="Final",
            actor=None,
            layouts=LAYOUTS,
            system="knockout",
            submissions_close_at=DEADLINE + 38 * DAY,
            shown_until=HIDDEN,
            public_at=DEADLINE + 41 * DAY,
        )
        course.gradings.create(
            name="League", series=league, parts=parts_of(points=100), best_runs=3, weight=2
        )
        course.gradings.create(name="Final", tournament=final, parts=parts_of(rank=100), weight=1)
        course.gradings.create(name="Report", manual_maximum=20, weight=1)
        self.students_submit()
        self.play_league()

    def play_curve(self) -> None:
        """The Hares win 19 matches against the baselines, draw 2 and lose 6. The Owls do better."""
        from tests.tournament.scripted_results import play_script
        from tests.tournament.simulated_term import play_to_completion

        hares = {"Wanderer": "W", "Baseline": "WWWWWWWDD", "Tactician": "WLL"}
        play_to_completion(play_script, script=lambda one, to: hares[to] if one == "Hares" else "W")

    def set_up(self) -> None:
        """Create the class. Ana plays as `ana`, but accepts her invitation as `ana2`."""
        from django.test import Client

        from tests.tournament.classroom.rosters.import_helpers import import_roster
        from tests.tournament.pipeline.real_tournament import LAYOUTS
        from tournament.classroom import accounts
        from tournament.classroom.courses.members import claim_roster_entry
        from tournament.classroom.teams.membership import create_team
        from tournament.classroom.teams.ranking import set_ranking
        from tournament.domain.courses.models import FIRST, Enrolment
        from tournament.pipeline.planning.drafts import create_tournament

        users = {
            name: accounts.sign_up(username=name, email=f"{name}@home.example", password=PASSWORD)
            for name in ("ada", "ana", "ana2", "ed", "flo", "cy", "di")
        }
        ada, staff = accounts.make_instructor(name="ada"), Client()
        owls = create_team(user=users["ana"], name="Owls", course=FIRST)
        set_ranking(team=owls, ranks=True, by=ada)  # Ana's first account is not on the roster.
        staff.force_login(ada)
        import_roster(staff, ROSTER)
        for number, name in enumerate(("ana2", "ed", "flo", "cy", "di"), 1):
            claim_roster_entry(entry=Enrolment.objects.get(login=f"st0{number}"), user=users[name])
        self._submit("Owls", "Hares")
        for name, deadline in (("Qualifier", DEADLINE), ("Final", DEADLINE + 7 * DAY)):
            create_tournament(
                name=name,
                actor=ada,
                layouts=LAYOUTS,
                rounds=1,
                submissions_close_at=deadline,
                course=FIRST,
            )

    def play_qualifier(self) -> None:
        """The Owls beat the Hares. Two teams submit 30 hours late and win all their pairings."""
        from tests.tournament.simulated_term import play_to_completion

        self._play("Qualifier", DEADLINE + HOUR)
        self.clock.move_to(DEADLINE + 30 * HOUR)
        self._submit("Larks", "Foxes")
        for days in (3, 4):
            self.clock.move_to(DEADLINE + days * DAY)
            play_to_completion(upset=True)

    def play_final(self) -> None:
        """The teams finish in the order Owls, Hares, Larks, Foxes."""
        from tests.tournament.simulated_term import play_to_completion

        self._play("Final", DEADLINE + 7 * DAY + HOUR)
        self.clock.move_to(DEADLINE + 10 * DAY)
        play_to_completion()

    def calculate_grades(self) -> None:
        from tournament.classroom.grades import calculated
        from tournament.core.background import work_queue

        for grading in calculated.gradings_to_check():
            calculated.enqueue_if_outdated(grading)
        for pk in calculated.Recalculation.objects.filter(state="queued").values_list("pk"):
            work_queue.run(calculated.KIND, pk[0])

    def _submit(self, *teams: str) -> None:
        from tests.tournament.factories import add_agent
        from tournament.domain.agents.models import Check, Team

        for name in teams:
            Check.objects.create(agent=add_agent(Team.objects.get(name=name)), state="done")

    def _play(self, name: str, at: datetime) -> None:
        from tests.tournament.simulated_term import play_to_completion
        from tournament.domain.tournaments.models import Tournament
        from tournament.pipeline.planning.start import start_tournament

        self.clock.move_to(at)
        start_tournament(tournament=Tournament.objects.get(name=name), actor=None)
        play_to_completion()


def main(port: int, events: type[Term] = Term) -> None:
    from django.conf import settings
    from django.core.servers.basehttp import ThreadedWSGIServer, WSGIRequestHandler
    from django.core.wsgi import get_wsgi_application
    from django.test.utils import setup_test_environment

    from tournament import celery_app

    setup_test_environment()
    settings.PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
    settings.SESSION_COOKIE_AGE = 365 * DAY.total_seconds()  # one sign-in lasts the whole term
    settings.WHITENOISE_AUTOREFRESH = True
    celery_app.conf.update(broker_url="memory://", broker_transport_options={})
    server = ThreadedWSGIServer(("127.0.0.1", port), WSGIRequestHandler)
    server.set_app(get_wsgi_application())
    threading.Thread(target=server.serve_forever, daemon=True).start()
    term = events()
    for line in sys.stdin:
        getattr(term, line.strip())()
        print("done", flush=True)


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    main(int(sys.argv[1]))
