import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

import tournament.core.database.fields


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0008_courses"),
        ("courses", "0002_first_course"),
        ("tournaments", "0010_exact_names"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.AddField(
            model_name="tournament",
            name="course",
            field=models.ForeignKey(
                default=1,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="tournaments",
                to="courses.course",
            ),
        ),
        migrations.AlterField(
            model_name="tournament",
            name="name_key",
            field=tournament.core.database.fields.ExactField(editable=False, max_length=160),
        ),
        migrations.AddConstraint(
            model_name="tournament",
            constraint=models.UniqueConstraint(
                fields=("course", "name_key"), name="tournament_named_once"
            ),
        ),
    ]
