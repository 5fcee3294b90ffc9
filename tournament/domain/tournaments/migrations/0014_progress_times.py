import django.utils.timezone
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0013_ratings"),
    ]

    operations = [
        migrations.CreateModel(
            name="QueueSweep",
            fields=[
                ("kind", models.CharField(max_length=40, primary_key=True, serialize=False)),
                ("swept_at", models.DateTimeField(default=django.utils.timezone.now)),
                ("empty_at", models.DateTimeField(null=True)),
            ],
        ),
        migrations.AddField(
            model_name="job",
            name="progressed_at",
            field=models.DateTimeField(editable=False, null=True),
        ),
    ]
