from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("series", "0001_a_whole_term"),
    ]

    operations = [
        migrations.AddField(
            model_name="series",
            name="publish_weekday",
            field=models.PositiveSmallIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="series",
            name="publish_time",
            field=models.TimeField(null=True),
        ),
        migrations.AddField(
            model_name="series",
            name="next_publication_at",
            field=models.DateTimeField(null=True),
        ),
    ]
