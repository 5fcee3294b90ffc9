from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("courses", "0007_deletion")]

    operations = [
        migrations.AddField(
            model_name="course",
            name="is_confirmed",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
    ]
