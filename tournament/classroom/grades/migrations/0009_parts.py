from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("grades", "0008_recorded_facts"),
    ]

    operations = [
        migrations.AddField(
            model_name="grading",
            name="maximum",
            field=models.DecimalField(decimal_places=2, max_digits=6, null=True),
        ),
        migrations.AddField(
            model_name="grading",
            name="parts",
            field=models.JSONField(null=True),
        ),
    ]
