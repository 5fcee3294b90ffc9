"""The built-in teams, which serve as opponents and examples and are used in checks and demos.

Each team is a file `<name>.py` or a folder `<name>/` with a `myTeam.py`, written like a student's
team. Start with `baseline`. The teams are data, not engine modules, and are loaded like any upload.
The teams in `ROLE_TEAMS` also get `shared/roles.py`. This folder must contain nothing else.
"""

from __future__ import annotations

from pathlib import Path

_HOME = Path(__file__).parent
BASELINE = "baseline"
BAD_TEAMS = frozenset({"crasher", "rulebreaker", "sleeper"})
"""Teams that forfeit on purpose."""
ROLE_TEAMS = frozenset({"courier", "forager", "gatekeeper", "marauder", "navigator"})
ROLES_FILE = _HOME / "shared" / "roles.py"


def team_names() -> list[str]:
    """Return the sorted names of all built-in teams, including those that forfeit on purpose."""
    files = [path.stem for path in _HOME.glob("*.py") if not path.stem.startswith("_")]
    directories = [path.parent.name for path in _HOME.glob("*/myTeam.py")]
    return sorted(files + directories)


def good_team_names() -> list[str]:
    """Return the sorted names of the built-in teams that do not forfeit on purpose."""
    return [name for name in team_names() if name not in BAD_TEAMS]


def team_path(name: str) -> Path:
    """Return the file or folder of a built-in team. Raises `KeyError` if the name is unknown."""
    if name not in team_names():
        raise KeyError(name)
    directory = _HOME / name
    return directory if directory.is_dir() else _HOME / f"{name}.py"
