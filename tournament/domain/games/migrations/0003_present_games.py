from typing import Any

from django.db import migrations
from django.db.models import F

BUILT_IN = {
    "candle-row", "citadel", "fireflies", "glowworm", "harbour", "hourglass", "keyhole",
    "long-night", "meadow", "moonlit-halls", "nightgarden", "twin-lanterns",
}  # fmt: skip
LIMITS = {"startup": 15.0, "move": 3.0, "warning": 1.0, "warnings": 3, "total": 900.0, "final": 3.0}
DEFAULTS = {"rules": "modern", "length": 1200, "limits": LIMITS, "layouts": []}
UPCOMING, LIVE = ("draft", "starting"), ("running", "paused")
MAX_MAZES = 20


def store_present_games(apps: Any, schema_editor: Any) -> None:
    """Give each course the game that earlier releases derived from its tournaments.

    The tournaments of `run` do not count, because its options alone decide its game.
    """
    games = apps.get_model("games", "CourseGame").objects
    tournaments = apps.get_model("tournaments", "Tournament").objects.filter(incremental=False)
    layouts = apps.get_model("layouts", "CourseLayout").objects
    courses = set(tournaments.order_by().values_list("course", flat=True))
    for course in sorted(courses - set(games.values_list("course", flat=True))):
        own = tournaments.filter(course=course)
        by_deadline = own.order_by(F("submissions_close_at").asc(nulls_last=True), "pk")
        model = (
            own.exclude(started_at=None).order_by("-started_at", "-pk").first()
            or by_deadline.filter(state__in=UPCOMING).first()
        )
        if model is None:
            continue
        ahead = list(own.filter(state__in=(*UPCOMING, *LIVE)).order_by("pk")) or [model]
        retired = dict(layouts.filter(course=course).values_list("name", "retired"))
        game = {
            "rules": model.rules,
            "length": model.length,
            "limits": {name: model.limits.get(name) or one for name, one in LIMITS.items()},
            "layouts": _layouts([name for one in ahead for name in one.layouts], retired),
        }
        if game != DEFAULTS:
            games.create(course_id=course, **game)


def _layouts(used: list[str], retired: dict[str, bool]) -> list[str]:
    """Leave out the layouts that a new tournament cannot have."""
    offered = {name for name in (*BUILT_IN, *retired) if not retired.get(name)}
    names = list(dict.fromkeys(used))
    mazes = [name for name in names if name.startswith("RANDOM") and name[6:].isdigit()]
    kept = [name for name in names if name in offered] + mazes[:MAX_MAZES]
    return [] if set(kept) == offered else kept


class Migration(migrations.Migration):
    dependencies = [
        ("games", "0002_recheck"),
        ("layouts", "0003_courses"),
        ("tournaments", "0025_course_game"),
    ]

    operations = [migrations.RunPython(store_present_games, migrations.RunPython.noop)]
