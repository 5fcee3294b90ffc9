"""The query for the GIF that the front page shows."""

from __future__ import annotations

from django.db.models import Exists, F, OuterRef

from tournament.core.background.work import WorkState
from tournament.domain.courses.models import AnyCourse
from tournament.domain.tournaments.models import Match, Ruling
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.domain.tournaments.visibility import public_jobs

from .models import Gif


def latest_gif(course: AnyCourse) -> Gif | None:
    """Return the most recently rendered public GIF of a course's pairings, or None.

    Forfeited matches are skipped: they may have no moves, and would advertise a team's error. So
    are corrected matches, whose GIF may show a result that no longer counts. The GIF's match, job
    and teams are preloaded. Takes two queries.
    """
    public = Match.objects.filter(
        public_jobs("job__"),
        pk=OuterRef("match"),
        number=F("job__representative"),
        faults=None,
        ruling=Ruling.STANDS,
        job__tournament__state__in=STARTED_STATES,
        job__tournament__course=course,
    )
    # A subquery instead of a join lets the database scan the GIFs newest first and stop at the
    # first hit.
    rendered = Gif.objects.filter(Exists(public), state=WorkState.DONE)
    latest = rendered.order_by("-finished_at", "-pk").values_list("pk", flat=True).first()
    return (
        Gif.objects.filter(pk=latest)
        .select_related("match__job__first__team", "match__job__second__team")
        .defer("match__job__spec")
        .first()
    )
