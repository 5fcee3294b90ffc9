"""Backfill the participants of existing tournament entries, as far as they can be inferred.

A current member has been in the team since joining it. A former member is assumed to have been in a
team from the time they uploaded a submission, chose one or accepted an invitation, until they
appear in another team.
"""

from collections import defaultdict
from datetime import datetime
from typing import Any

from django.db import migrations

BATCH = 200


def note_participants(apps: Any, schema_editor: object) -> None:
    Tournament = apps.get_model("tournaments", "Tournament")
    Participant = apps.get_model("tournaments", "Participant")
    memberships = apps.get_model("agents", "Membership").objects.all()
    today = {m.user_id: (m.joined_at, m.team_id, m.is_lead) for m in memberships}
    seen = _seen(apps)
    started = Tournament.objects.select_for_update().filter(started_at__isnull=False)
    tournaments = list(started.order_by("pk"))
    Participant.objects.all().delete()  # left over from an interrupted run
    for tournament in tournaments:
        start = tournament.started_at
        entries = {entry.team_id: entry.pk for entry in tournament.entries.all()}
        found = []
        for user in sorted(seen.keys() | today.keys()):
            joined, team, leads = today.get(user, (None, None, False))
            if joined is None or joined > start:
                before = [event for event in seen.get(user, ()) if event[0] <= start]
                team = max(before)[1] if before else None
                joined = min((at for at, where in before if where == team), default=None)
                leads = False
            if team in entries:
                found.append(
                    Participant(
                        entry_id=entries[team], user_id=user, is_lead=leads, joined_at=joined
                    )
                )
        Participant.objects.bulk_create(found, batch_size=BATCH)


def _seen(apps: Any) -> dict[int, list[tuple[datetime, int]]]:
    """Map each user's primary key to (time, team primary key) pairs that show their membership."""
    seen: defaultdict[int, list[tuple[datetime, int]]] = defaultdict(list)
    for model, who, when, more in (
        ("Agent", "uploaded_by", "uploaded_at", {}),
        ("Choice", "chosen_by", "chosen_at", {}),
        ("Invitation", "invitee", "answered_at", {"state": "accepted"}),
    ):
        rows = apps.get_model("agents", model).objects.filter(**{f"{who}__isnull": False}, **more)
        for user, at, team in rows.order_by().values_list(who, when, "team"):
            seen[user].append((at, team))
    return seen


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0005_trial"),
        ("tournaments", "0007_participants"),
    ]

    operations = [migrations.RunPython(note_participants, migrations.RunPython.noop)]
