from collections import defaultdict
from typing import Any

from django.db import migrations

# The SHA-256 prefixes of all released versions of the built-in teams, weakest team first.
BUILT_IN = (
    ("16822b4e2eae", "a305818e7ae0"),  # wanderer
    ("768caa27e358", "78cb2edfef26"),  # baseline
    ("da8c89140bc4", "91fd1baead0a"),  # greedy
    ("121ce652b88b", "71868369fac5"),  # sentinels
    ("8db034ca5ad5", "d7831c0f44c6"),  # pathfinder
    ("9eb6c7ab2088", "0dc753c82524"),  # homebound
    ("d6747c7e75bb", "bc3aa40b64e7"),  # tactician
    ("86f74797f0e8", "7705cb1212d0"),  # capsule_hunter
)
LEVELS = {prefix: level for level, prefixes in enumerate(BUILT_IN, 1) for prefix in prefixes}


def order_baselines(apps: Any, schema_editor: Any) -> None:
    """Keep the order of creation, except where a better order is known.

    Copies, which were created alphabetically, take the order of their originals. Built-in teams
    then swap places with each other until they are in their own order.
    """
    teams = apps.get_model("agents", "Team").objects.filter(is_baseline=True)
    agents = apps.get_model("agents", "Agent").objects.filter(team__is_baseline=True)
    versions: dict[int, list[Any]] = defaultdict(list)
    courses: dict[int, list[Any]] = defaultdict(list)
    originals: dict[tuple[str, str], int] = {}
    for agent in agents.order_by("version"):
        versions[agent.team_id].append(agent)
    for team in teams.order_by("course_id", "pk"):
        courses[team.course_id].append(team)

    def inherited(team: Any) -> tuple[bool, int]:
        copies = [one for one in versions[team.pk][:1] if one.filename == "agent.zip"]
        position = originals.get((team.name_key, copies[0].sha256)) if copies else None
        return position is None, position or 0

    def level(team: Any) -> int:
        return LEVELS.get(versions[team.pk][-1].sha256[:12], 0) if versions[team.pk] else 0

    for own in courses.values():
        own.sort(key=inherited)
        built_in = iter(sorted((one for one in own if level(one)), key=level))
        for position, one in enumerate(own, 1):
            team = next(built_in) if level(one) else one
            team.strength = position
            originals |= {(team.name_key, agent.sha256): position for agent in versions[team.pk]}
        for team in sorted(own, key=lambda one: one.pk):
            team.save(update_fields=["strength"])


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0017_baseline_strength"),
    ]

    operations = [migrations.RunPython(order_baselines, migrations.RunPython.noop)]
