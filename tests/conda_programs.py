"""Finds the programs that `scripts/conda-programs.sh` installs.

A test that uses one needs the `conda` marker. `PATH` is not searched, because the versions are
pinned and because Debian's `mysqld` is MariaDB.
"""

from __future__ import annotations

from pathlib import Path

from tests import isolation

_VAR = Path(__file__).resolve().parents[1] / "var"


def find(name: str, environment: str = "conda") -> str:
    """Return the path of `mysqld`, `docker-compose`, `caddy`, `actionlint` or `shellcheck`.

    Raise `SystemExit` if the program is not installed.
    """
    assert not isolation.programs_are_hidden(), "Mark this test with @pytest.mark.conda."
    path = _VAR / environment / "bin" / name
    if not path.exists():
        raise SystemExit(f"{name} is missing: run scripts/conda-programs.sh")
    return str(path)
