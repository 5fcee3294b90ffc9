"""The GIF that represents a pairing, and the note that it needs if a ruling contradicts it."""

from __future__ import annotations

from collections.abc import Sequence

from django.db.models import F, QuerySet

from tournament.domain.tournaments.models import Job, Match
from tournament.domain.tournaments.rulings import agrees_with_outcome

from .models import Gif


def pairing_gifs() -> QuerySet[Gif]:
    """Return the GIFs of representative matches. A pairing's other matches may have GIFs too."""
    return Gif.objects.filter(match__number=F("match__job__representative"))


def ruling_note(job: Job, matches: Sequence[Match]) -> str:
    """Return the rulings on a job's `matches` if its GIF contradicts its outcome, or else "".

    This examines the match that is shown, because a stored job may have a representative that
    disagrees with the outcome although another match agrees.
    """
    shown = (one for one in matches if one.number == job.representative)
    ruled = [one for one in matches if one.ruling]
    if not ruled or all(agrees_with_outcome(one, job) for one in shown):
        return ""
    rulings = (f"Ruling on match {one.number}: {one.ruling_words()}." for one in ruled)
    return " ".join([f"Match {job.representative} is shown as it was played.", *rulings])
