"""The events of `test_messy_term.py` that happen outside the browser. See `site.py`."""

from __future__ import annotations

import os
import sys

import django

from tests.seed_site import PASSWORD
from tests.system.browser.term import site

TEAMS = ("Alder", "Birch", "Cedar", "Dogwood", "Elm", "Hazel", "Larch", "Maple")
STUDENTS = [f"{team}{number}" for team in TEAMS for number in (1, 2)]


class Term(site.Term):
    """Older teams win, and every team beats the baselines."""

    def students_register(self) -> None:
        from tournament.classroom import accounts
        from tournament.classroom.courses.members import claim_roster_entry
        from tournament.domain.courses.models import Enrolment

        for entry in Enrolment.objects.filter(user__is_placeholder=True):
            user = accounts.sign_up(
                username=entry.login, email=f"{entry.login}@home.example", password=PASSWORD
            )
            claim_roster_entry(entry=entry, user=user)

    def pass_checks(self) -> None:
        from tournament.domain.agents.models import Agent, Check

        Check.objects.update(state="done")
        Agent.objects.update(state="ready")

    def elm_submits(self) -> None:
        self._submit("Elm")

    def maple_disputes(self) -> None:
        from tournament.classroom.disputes.services import open_dispute
        from tournament.domain.tournaments.models import Match

        matches = Match.objects.filter(job__first__team__name__in=TEAMS[-2:], number=1)
        match = matches.filter(job__second__team__name__in=TEAMS[-2:]).latest("pk")
        maple = match.job.tournament.course.teams.get(name="Maple")
        open_dispute(match=match, team=maple, reason="Wrong layout", actor=maple.members.first())

    def reach_the_next_deadline(self) -> None:
        from tests.tournament.simulated_term import play_to_completion
        from tournament.domain.tournaments.models import Tournament

        drafts = Tournament.objects.filter(state="draft").order_by("submissions_close_at")
        self.clock.move_to(drafts[0].submissions_close_at + site.HOUR)
        play_to_completion()
        self.calculate_grades()

    def end_the_window(self) -> None:
        """Code from extra time plays like the team's earlier code. Late code plays much worse."""
        from tests.tournament.simulated_term import play_to_completion

        for upset in (False, True):
            self.clock.shift(site.DAY)
            play_to_completion(upset=upset)
        self.calculate_grades()


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    site.main(int(sys.argv[1]), Term)
