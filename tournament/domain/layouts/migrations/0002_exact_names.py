"""Make layout names that differ only in accents or emoji distinct on every database."""

from django.db import migrations

from tournament.core.database.fields import ExactField
from tournament.domain.accounts.rekey_names import renew_keys


class Migration(migrations.Migration):
    dependencies = [("layouts", "0001_initial")]

    operations = [
        migrations.AlterField(
            model_name="courselayout",
            name="name_key",
            field=ExactField(editable=False, max_length=160, unique=True),
        ),
        migrations.RunPython(renew_keys("layouts", "CourseLayout"), migrations.RunPython.noop),
    ]
