import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

import tournament.core.database.fields


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0002_first_course"),
        ("layouts", "0002_exact_names"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.AddField(
            model_name="courselayout",
            name="course",
            field=models.ForeignKey(
                default=1,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="layouts",
                to="courses.course",
            ),
        ),
        migrations.AlterField(
            model_name="courselayout",
            name="name_key",
            field=tournament.core.database.fields.ExactField(editable=False, max_length=160),
        ),
        migrations.AddConstraint(
            model_name="courselayout",
            constraint=models.UniqueConstraint(
                fields=("course", "name_key"), name="layout_named_once"
            ),
        ),
    ]
