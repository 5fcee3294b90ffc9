"""A graded weekly league, created with the form's defaults, and its season table as text."""

from __future__ import annotations

from datetime import date

import lxml.html

from tests.tournament.factories import add_agent
from tests.tournament.simulated_term import HOUR, play_to_completion
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Check
from tournament.domain.tournaments.late_window import open_offers
from tournament.pipeline.submissions import late_choices
from tournament.pipeline.submissions.uploads_during_start import submitting

DAYS = [date(2026, 10, 29), *(date(2026, 11, day) for day in (5, 12, 19))]
"""The Thursdays after the day of the `clock` fixture."""


def create_league(staff, **changes):
    url = "/tournaments/new/?preset=graded-league"
    form = form_with(staff.get(url), "name") | {"name": "League", "last_day": DAYS[-1]}
    assert staff.post(url, form | changes).status_code == 302


class League:
    """The team that was created first wins, unless a run is played with `upset`."""

    def __init__(self, clock, staff, **changes):
        self.clock, self.staff = clock, staff
        if not Series.objects.exists():
            create_league(staff, **changes)
        self.series = Series.objects.get()
        self.base, self.url = self.series.get_absolute_url(), self.series.season_url
        self.grading = self.series.gradings.get()

    def play(self, day, after=HOUR, **how):
        self.clock.move_to(self.series.moment(day) + after, tick=False)
        play_to_completion(**how)
        calculated.refresh(self.grading)
        return self.series.nights.get(night=day)

    def release(self, what="both"):
        """Release even while late code can still enter."""
        page = self.staff.get(url := f"{self.base}release/?what={what}")
        early = {"confirm": [one.key for one in page.context["early_release"]]}
        assert self.staff.post(url, form_with(page, "what") | early).status_code == 302
        calculated.refresh(self.grading)

    def run_url(self, day):
        return f"{self.url}{day}/"

    def cell_url(self, day, team):
        return f"{self.run_url(day)}{team.pk}/"

    def give(self, day, team, **values):
        url = self.cell_url(day, team)
        form = form_with(self.staff.get(url), "hours") | {"reason": "Ill"}
        return self.staff.post(url, form | values)

    def table(self, client=None, query=""):
        """Return the cells of each row by its heading. The headings' row is "Team"."""
        response = (client or self.staff).get(self.url + query)
        assert response.status_code == 200
        page = lxml.html.fromstring(response.text)
        for menu in page.xpath("//*[@popover]"):
            menu.drop_tree()
        rows = page.xpath("//*[@id='season']//tr")
        texts = [[" ".join(cell.text_content().split()) for cell in row] for row in rows]
        return {name: cells for name, *cells in texts}


def submit(team, *, late=False):
    """Upload new code. With `late`, the team also chooses it for every open late window."""
    with submitting(team):
        Check.objects.create(agent=(agent := add_agent(team)), state="done")
    for offer in open_offers(team) if late else ():
        late_choices.choose(agent=agent, slug=offer.tournament.slug, user=team.members.first())
    return agent
