import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

import tournament.core.database.fields


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0007_published"),
        ("courses", "0002_first_course"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.AddField(
            model_name="membership",
            name="course",
            field=models.ForeignKey(
                default=1,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="+",
                to="courses.course",
            ),
        ),
        migrations.AddField(
            model_name="team",
            name="course",
            field=models.ForeignKey(
                default=1,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="teams",
                to="courses.course",
            ),
        ),
        migrations.AddField(
            model_name="team",
            name="former_key",
            field=tournament.core.database.fields.ExactField(
                blank=True, default="", editable=False, max_length=160
            ),
        ),
        migrations.AddField(
            model_name="team",
            name="is_baseline",
            field=models.BooleanField(default=False),
        ),
        migrations.AddField(
            model_name="team",
            name="retired",
            field=models.BooleanField(default=False),
        ),
        migrations.AlterField(
            model_name="membership",
            name="user",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="memberships",
                to=settings.AUTH_USER_MODEL,
            ),
        ),
        migrations.AlterField(
            model_name="team",
            name="name_key",
            field=tournament.core.database.fields.ExactField(editable=False, max_length=160),
        ),
        migrations.AddConstraint(
            model_name="membership",
            constraint=models.UniqueConstraint(fields=("course", "user"), name="one_team_a_course"),
        ),
        migrations.AddConstraint(
            model_name="team",
            constraint=models.UniqueConstraint(
                fields=("course", "name_key"), name="team_named_once"
            ),
        ),
    ]
