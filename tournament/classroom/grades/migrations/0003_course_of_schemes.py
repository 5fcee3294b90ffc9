from typing import Any

from django.db import migrations
from django.db.models import OuterRef, Subquery


def copy_course(apps: Any, schema_editor: Any) -> None:
    """Give each grading scheme the course of its tournament."""
    tournaments = apps.get_model("tournaments", "Tournament").objects
    course = tournaments.filter(pk=OuterRef("tournament")).order_by().values("course")
    schemes = apps.get_model("grades", "Grading").objects.using(schema_editor.connection.alias)
    schemes.filter(tournament__isnull=False).update(course=Subquery(course))


class Migration(migrations.Migration):
    dependencies = [("grades", "0002_gradebook")]

    operations = [migrations.RunPython(copy_course, migrations.RunPython.noop)]
