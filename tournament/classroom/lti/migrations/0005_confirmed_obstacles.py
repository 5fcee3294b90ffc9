from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("lti", "0004_grades_sent")]

    operations = [migrations.AddField("transfer", "confirmed", models.JSONField(null=True))]
