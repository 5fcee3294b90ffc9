"""The note that says which of a tournament's results are hidden, and until when."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.utils import timezone

from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.models import Tournament


@dataclass(frozen=True)
class HiddenResultsNote:
    """A note on hidden results, such as "Results are hidden until 5 May".

    In that example, `rule` is "until", `headline` comes before it and `release_at` after it.
    """

    headline: str
    rule: str
    release_at: datetime | None
    remark: str


def hidden_results_note(tournament: Tournament) -> HiddenResultsNote:
    if tournament.is_hidden:
        headline, rule = "Results are hidden", "until"
    else:
        headline = "Results are frozen."
        frozen_at = _local(tournament.visibility.frozen_at)
        rule = f"Any results that come in after {frozen_at} stay hidden until"
    release_at = None
    if tournament.waits_for and tournament.started_at:
        rule += " late submissions can no longer enter."
    elif tournament.series and tournament.follows_weekly_rule:
        due = _local(tournament.series.next_publication_at)
        rule += f" the first weekly release after this run has finished (next: {due})."
    elif tournament.public_at:
        release_at = tournament.public_at
    else:
        rule += " an instructor releases them."
    return HiddenResultsNote(headline, rule, release_at, _remark(tournament))


def _remark(tournament: Tournament) -> str:
    if tournament.is_knockout:
        return "The bracket shows each one as soon as it has been on the projector."
    if tournament.shows_all:
        return "You can see all results on these pages because you are on the staff."
    return ""


def _local(moment: datetime | None) -> str:
    return format_moment(moment, timezone.get_current_timezone()) if moment else ""
