"""The effect of an import on tournaments whose deadline has passed."""

from __future__ import annotations

from django.utils import timezone

from tournament.classroom.grades.results.late_penalties import Statements
from tournament.domain.tournaments.deadlines import open_extensions
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.late_window import open_windows

from .import_plan import Plan


def late_effects(plan: Plan) -> list[str]:
    """Return sentences on how the imported code would enter tournaments past their deadline."""
    if not plan.additions:
        return []
    course, now = plan.state.course, timezone.now()
    windows = open_windows().filter(course=course, submissions_close_at__lt=now).order_by("pk")
    found = [
        f"The late window of {run} is open. Late code enters it for a team without an entry, and"
        f" the other teams keep theirs. {rate_sentence(run)}"
        for run in windows
    ]
    extended = set(open_extensions().filter(team__course=course).values_list("team", flat=True))
    for step in plan.additions:
        if (team := step.destination.team) and team.pk in extended and not plan.backdated_for(step):
            offers = Statements.of(team).for_upload(min(step.submitted_at or now, now))
            found += [f"{team}: {one.statement}" for one in offers if one.enters]
    return found
