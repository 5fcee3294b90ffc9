"""Have the columns calculated once more whose released grades lack a basis.

The master queues every column whose calculated grades lack theirs, and that calculation completes
the released grades too. A site that came here through 0.18 to 0.24 may have renewed only the former.
"""

from typing import Any

from django.db import migrations


def request_calculation(apps: Any, schema_editor: Any) -> None:
    released = apps.get_model("grades.Grade").objects.filter(basis="")
    with_result = released.exclude(base_reason="", base_value=None)
    columns = set(with_result.values_list("grading", flat=True))
    apps.get_model("grades.CalculatedGrade").objects.filter(grading__in=columns).update(basis="")


class Migration(migrations.Migration):
    dependencies = [("grades", "0012_exact_thresholds")]

    operations = [migrations.RunPython(request_calculation, migrations.RunPython.noop)]
