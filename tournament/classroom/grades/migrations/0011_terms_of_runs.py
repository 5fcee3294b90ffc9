from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("grades", "0010_run_marks"),
    ]

    operations = [
        migrations.AddField(
            model_name="grading", name="earlier_terms", field=models.JSONField(null=True)
        ),
        migrations.AddField(model_name="grade", name="basis", field=models.TextField(default="")),
        migrations.AddField(model_name="grade", name="changes", field=models.JSONField(null=True)),
        migrations.AddField(
            model_name="calculatedgrade", name="basis", field=models.TextField(default="")
        ),
    ]
