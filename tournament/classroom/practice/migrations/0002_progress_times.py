from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("practice", "0001_practice"),
    ]

    operations = [
        migrations.AddField(
            model_name="practice",
            name="progressed_at",
            field=models.DateTimeField(editable=False, null=True),
        ),
    ]
