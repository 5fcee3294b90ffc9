"""Store 0 as the weight of the columns that totals have left out so far.

No weight used to mean 0, and now means that staff have yet to choose one. A column without grades
is part of no total yet, so it stays without a weight, and staff are asked. A course without
any weight has no total, and is left alone.
"""

from typing import Any

from django.db import migrations
from django.db.models import Exists, OuterRef


def store_zeros(apps: Any, schema_editor: Any) -> None:
    database = schema_editor.connection.alias
    gradings = apps.get_model("grades.Grading").objects.using(database)
    with_total = set(gradings.filter(weight__gt=0).values_list("course", flat=True))
    for name in ("Grade", "CalculatedGrade", "Override"):
        rows = apps.get_model("grades", name).objects.filter(grading=OuterRef("pk"))
        gradings.filter(Exists(rows), weight=None, course__in=with_total).update(weight=0)


class Migration(migrations.Migration):
    dependencies = [("grades", "0013_complete_earlier_grades")]

    operations = [migrations.RunPython(store_zeros, migrations.RunPython.noop)]
