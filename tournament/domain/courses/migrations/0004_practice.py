from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0003_a_whole_term"),
    ]

    operations = [
        migrations.AddField(
            model_name="course",
            name="comparison_matches",
            field=models.PositiveIntegerField(db_default=300, default=300),
        ),
        migrations.AddField(
            model_name="course",
            name="comparisons",
            field=models.PositiveIntegerField(db_default=0, default=0),
        ),
        migrations.AddField(
            model_name="course",
            name="practice_matches",
            field=models.PositiveIntegerField(db_default=48, default=48),
        ),
    ]
