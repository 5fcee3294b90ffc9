"""How late the entered submissions were, for the late penalty of a grading scheme."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta

from django.db.models import OuterRef, Subquery

from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.models import Entry, Extension, Tournament

DAY = timedelta(days=1)


def days_late(tournaments: Iterable[Tournament]) -> dict[int, int]:
    """Return the started days by which each entry's submission was late, keyed by entry ID.

    Only extensions with a late penalty count, and entries that were on time are left out. The days
    are counted from the team's deadline without a penalty, which includes any accommodation. Takes
    one query.
    """
    by_key = {one.pk: one for one in tournaments}
    entry = Entry.objects.filter(tournament=OuterRef("tournament"), team=OuterRef("team"))
    penalised = Extension.objects.filter(tournament__in=by_key, is_penalised=True).annotate(
        entry=Subquery(entry.values("pk")[:1]),
        uploaded_at=Subquery(entry.values("agent__uploaded_at")[:1]),
    )
    found = {}
    for one in penalised:
        excused = map(deadlines.end_of, filter(None, (one.accommodated_until, one.excused_until)))
        common = deadlines.cutoff(by_key[one.tournament_id])
        due = max(filter(None, (common, *excused)), default=None)
        if due and one.entry and one.uploaded_at > due:
            found[one.entry] = -((due - one.uploaded_at) // DAY)
    return found
