"""Gives existing courses no game, so they play the defaults until an instructor sets one.

A game limits every new tournament, check and practice match, so it must not be inferred from a
tournament that may have been a short test. This migration must stay, because sites have recorded
it. Releases 0.12.0 to 0.16.0 stored such games here, and those games are kept.
"""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [
        ("games", "0002_recheck"),
        ("layouts", "0003_courses"),
        ("tournaments", "0025_course_game"),
    ]
