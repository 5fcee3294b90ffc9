"""A graded tournament whose deadline has passed, and the kinds of time that a team has in it."""

import lxml.html
from django.utils import timezone

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.simulated_term import DAY, HOUR, play_quickly, play_to_completion
from tournament.domain.agents.models import Agent, Check
from tournament.domain.courses.models import FIRST
from tournament.pipeline.planning import accommodations, extensions
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.submissions.uploads_during_start import submitting


class Cup:
    """The tournament is worth 50 marks, and each started day late costs 5."""

    def __init__(self, clock, team, staff, name="Cup", **settings):
        self.clock, self.team, self.staff = clock, team, staff
        self.due = (timezone.now() + DAY).replace(second=0, microsecond=0)
        timing = {"submissions_close_at": self.due, "starts_itself": True} | settings
        self.run = create_tournament(name=name, actor=None, layouts=LAYOUTS, course=FIRST, **timing)
        self.run.gradings.create(name=name, parts=parts_of(participation=50), late_penalty=10)
        self.slug = self.run.slug

    def at(self, hours):
        """Move to some hours after the deadline, and play everything that is due."""
        self.clock.move_to(self.due + hours * HOUR)
        pass_checks()
        play_to_completion(play_quickly)
        self.run.refresh_from_db()

    def extend(self, hours=48, **terms):
        given = {"tournament": self.run, "team": self.team, "reason": "Ill", "actor": self.staff}
        return extensions.extend(hours=hours, **given, **terms)

    def accommodate(self, holder=None):
        accommodations.grant(holder=holder or self.team, hours=48, reason="", actor=self.staff)

    def upload(self, **fields):
        with submitting(self.team):
            Check.objects.create(agent=(agent := add_agent(self.team, **fields)), state="done")
        return agent

    @property
    def entry(self):
        """The version of the team's entry, or None."""
        entries = self.run.entries.filter(team=self.team)
        return entries.values_list("agent__version", flat=True).first()


def pass_checks():
    Check.objects.update(state="done")
    Agent.objects.filter(state="checking").update(state="ready")


def part_of(page, path):
    """Return the text of a part of a page, and the name and value of its boxes."""
    (part,) = lxml.html.fromstring(page.text).xpath(path)
    boxes = part.xpath(".//input[@name='late' or @name='keep']")
    assert not any(box.checked for box in boxes)
    return " ".join(part.text_content().split()), {box.name: box.get("value") for box in boxes}
