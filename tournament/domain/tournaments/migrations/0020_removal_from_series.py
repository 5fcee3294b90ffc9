from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0019_sentence_parts"),
    ]

    operations = [
        migrations.AddField(
            model_name="entry",
            name="is_out_of_series",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
    ]
