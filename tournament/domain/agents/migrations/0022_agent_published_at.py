from typing import Any

from django.db import migrations, models


def date_publications(apps: Any, schema_editor: Any) -> None:
    """Take the time from the activity log, or else that of the first tournament or upload."""
    agents = apps.get_model("agents", "Agent").objects
    tournaments = apps.get_model("tournaments", "Tournament").objects
    events = apps.get_model("tournaments", "AuditEvent").objects.filter(action="publish")
    for key in list(agents.filter(published=True).values_list("pk", flat=True)):
        played = tournaments.filter(entries__agent=key)
        logged = events.filter(tournament__in=played).aggregate(at=models.Min("at"))["at"]
        started = played.aggregate(at=models.Min("started_at"))["at"]
        agents.filter(pk=key).update(published_at=logged or started or models.F("uploaded_at"))


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0021_private_names"),
        ("tournaments", "0033_unranked_entries"),
    ]

    operations = [
        migrations.AddField(
            model_name="agent",
            name="published_at",
            field=models.DateTimeField(default=None, editable=False, null=True),
        ),
        migrations.RunPython(date_publications, migrations.RunPython.noop),
    ]
