"""Tests that the cached, migrated test database always matches the current code."""

from tests.migrated_db import migrated_db_bytes

MANAGE = """
import os, pathlib
here = pathlib.Path(__file__).parent
with open(here / "runs", "a") as runs:
    runs.write("+")
code = (here / "tournament" / "migrations" / "a.py").read_text()
pathlib.Path(os.environ["VAR_DIR"], "site.sqlite3").write_text(code)
"""


def test_the_database_is_migrated_again_only_when_a_migration_changes(tmp_path):
    (tmp_path / "tournament" / "migrations").mkdir(parents=True)
    (tmp_path / "manage.py").write_text(MANAGE)
    (tmp_path / "requirements.txt").touch()
    for number, code in enumerate((b"first", b"first", b"second", b"second")):
        (tmp_path / "tournament" / "views.py").write_text(str(number))
        (tmp_path / "tournament" / "migrations" / "a.py").write_bytes(code)
        assert migrated_db_bytes(tmp_path, tmp_path / "kept") == code
    assert (tmp_path / "runs").read_text() == "++"
    assert len(list((tmp_path / "kept").glob("*.sqlite3"))) == 1


def test_a_module_that_a_migration_imports_counts_as_part_of_it(tmp_path):
    (tmp_path / "tournament" / "migrations").mkdir(parents=True)
    (tmp_path / "manage.py").write_text(MANAGE)
    (tmp_path / "tournament" / "migrations" / "a.py").write_text("import tournament.keys")
    (tmp_path / "tournament" / "keys.py").write_text("from . import names")
    for code in ("first", "second"):
        (tmp_path / "tournament" / "names.py").write_text(code)
        migrated_db_bytes(tmp_path, tmp_path / "kept")
    assert (tmp_path / "runs").read_text() == "++"
