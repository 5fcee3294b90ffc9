from __future__ import annotations

from django.db.models import Exists, OuterRef

from tournament.core.background.work import WorkState
from tournament.domain.courses.models import FIRST, AnyCourse
from tournament.domain.tournaments.models import Match
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.domain.tournaments.visibility import shown

from .models import Gif


def latest_gif(course: AnyCourse = FIRST) -> Gif | None:
    """The picture that was finished last, for the front page, with its match, job and teams. Two
    queries."""
    public = Match.objects.filter(
        shown("job__"),
        pk=OuterRef("match"),
        job__tournament__state__in=STARTED_STATES,
        job__tournament__course=course,
    )
    # No join: the database is to go through the pictures from the latest on, and stop at the first.
    drawn = Gif.objects.filter(Exists(public), state=WorkState.DONE)
    latest = drawn.order_by("-finished_at", "-pk").values_list("pk", flat=True).first()
    return (
        Gif.objects.filter(pk=latest)
        .select_related(
            "match__job__tournament", "match__job__first__team", "match__job__second__team"
        )
        .defer("match__job__spec")
        .first()
    )
