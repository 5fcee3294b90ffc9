from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0002_first_course"),
        ("volunteers", "0001_initial"),
    ]

    operations = [
        migrations.AddField(
            model_name="volunteer",
            name="courses",
            field=models.ManyToManyField(
                db_constraint=False, related_name="+", to="courses.course"
            ),
        ),
    ]
