from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0018_order_baselines"),
    ]

    operations = [
        migrations.AddField(
            model_name="trial",
            name="pruned_after_days",
            field=models.PositiveIntegerField(default=None, null=True),
        ),
    ]
