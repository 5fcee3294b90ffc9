from typing import Any

from django.db import migrations


def store_choices(apps: Any, schema_editor: Any) -> None:
    """Earlier versions inferred the choice from what had been sent, and the total came first."""
    database = schema_editor.connection.alias
    transfers = apps.get_model("lti", "Transfer").objects.using(database)
    courses = apps.get_model("courses", "Course").objects.using(database)
    for choice, sent in (("columns", {"grading__weight__gt": 0}), ("total", {"grading": None})):
        found = transfers.filter(connection__is_connected=True, **sent)
        keys = set(found.values_list("connection__course", flat=True))
        courses.filter(pk__in=keys).update(grades_sent=choice)


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0010_grades_sent"),
        ("grades", "0002_gradebook"),
        ("lti", "0003_later_terms"),
    ]

    operations = [migrations.RunPython(store_choices, migrations.RunPython.noop)]
