from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("standings", "0005_swiss_tie_break"),
    ]

    operations = [
        migrations.AddField(
            model_name="entrytotals",
            name="matches_annulled",
            field=models.PositiveIntegerField(db_default=0, default=0),
        ),
        migrations.AddField(
            model_name="teamtotals",
            name="matches_annulled",
            field=models.PositiveIntegerField(db_default=0, default=0),
        ),
    ]
