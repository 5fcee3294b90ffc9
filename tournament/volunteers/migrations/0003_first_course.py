"""Admit every previously admitted volunteer to the first course."""

from typing import Any

from django.db import migrations


def admit(apps: Any, schema_editor: object) -> None:
    for volunteer in apps.get_model("volunteers", "Volunteer").objects.filter(admitted=True):
        volunteer.courses.add(1)


class Migration(migrations.Migration):
    dependencies = [("volunteers", "0002_courses")]

    operations = [migrations.RunPython(admit, migrations.RunPython.noop)]
