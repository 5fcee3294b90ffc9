"""Tests that run `backup` and `restore` as real processes, and kill them."""

from __future__ import annotations

import io
import json
import shutil
import tarfile
from pathlib import Path

import pytest
from django.db import connection

from tests.live_site import ROOT
from tests.migrated_db import copy_migrated_db
from tests.tournament.processes.backup.conftest import Site
from tournament.processes.backup import archive, manifest
from tournament.processes.backup.guard import MARKER

WITHOUT_IMAGE = {"SANDBOX": "process", "ALLOW_LIGHT_ISOLATION": "1"}
SSO = {
    "OIDC_ISSUER": "https://login.uni.example",
    "OIDC_CLIENT_ID": "contest",
    "OIDC_CLIENT_SECRET": "secret",
}


def with_manifest(source: Path, target: Path, change) -> Path:
    """Copy a backup, with valid checksums and a manifest that `change` has edited."""
    with source.open("rb") as file, target.open("wb") as copy:
        writer = archive.Writer(copy, io.BytesIO())
        for member in archive.members(file):
            content = member.read()
            if member.name == archive.MANIFEST:
                change(description := json.loads(content))
                content = json.dumps(description).encode()
            writer.add_bytes(member.name, content)
        writer.finish()
    return target


@pytest.mark.database
def test_a_site_moves_from_sqlite_to_any_database_and_back(original, backup, new_site, tmp_path):
    site = new_site().fill()  # as after the first start: tables and a key, but no accounts
    site.manage("restore", backup)
    assert site.files() == original.files()
    site.manage("backup", tmp_path / "again.tar")
    back = Site(tmp_path / "back")
    back.manage("restore", tmp_path / "again.tar")
    assert back.data() == original.data()
    assert back.files() == original.files()
    for table in original.tables() - {"ratings_refresh", "grades_recalculation"}:
        query = f"SELECT * FROM {table} ORDER BY 1"
        assert back.sql(query) == original.sql(query), table
    counter = "SELECT seq FROM sqlite_sequence WHERE name = 'accounts_user'"
    assert back.sql(counter) == [(2,)]


def test_a_restore_into_sqlite_creates_the_same_schema_as_the_migrations(backup, tmp_path):
    restored, migrated = Site(tmp_path / "restored"), Site(tmp_path / "migrated")
    restored.manage("restore", backup)
    copy_migrated_db(migrated.var)
    for query in (
        'SELECT m.name, c.name, c.type, c."notnull", c.dflt_value FROM sqlite_master m, '
        "pragma_table_info(m.name) c WHERE m.type = 'table'",
        'SELECT m.name, i."unique", i.partial, c.seqno, c.name FROM sqlite_master m, '
        "pragma_index_list(m.name) i, pragma_index_info(i.name) c WHERE m.type = 'table'",
    ):
        assert set(restored.sql(query)) == set(migrated.sql(query))


@pytest.mark.database
def test_a_restore_can_be_killed_after_every_step(original, backup, new_site):
    site = new_site().fill("bob")
    old = site.data()
    restore = ("restore", backup, "--overwrite")
    harmless = ["files:Unpacker.add", "files:Unpacker.flush", "creation:_add_store"]
    harmless += ["restoration:_save_old_data"]
    building = ["database:_drop_tables", "tables:load"]
    replacing = ["files:move_tree", "keys:_replace"]
    if connection.vendor == "sqlite":  # The new database is built in another file.
        harmless, replacing = building + harmless, ["database:copy_from", *replacing]
    else:  # Every later step first applies all migrations, which is slow.
        replacing = building
    for step in harmless:
        site.kill_after(step, *restore)
        assert MARKER not in site.tables(), step
        assert site.data() == old, step
    for step in replacing:
        site.kill_after(step, *restore)
        assert MARKER in site.tables(), step
    for command in ("up", "master", "prune"):
        assert "restore" in site.manage(command, status=2, **WITHOUT_IMAGE)
    site.manage(*restore)
    assert MARKER not in site.tables()
    assert site.sql("SELECT username FROM accounts_user") == [("ada",)]
    assert site.data() | {"users": None} == original.data() | {"users": None}
    assert not [*site.var.glob("*.restoring*"), *site.var.glob("**/*.tmp"), *site.var.glob(".*")]

    site.manage("restore", max(site.var.glob("before-restore-*.tar")), "--overwrite")
    assert site.data() == old


def test_a_killed_backup_leaves_the_previous_one_and_is_cleaned_up(original, backup, tmp_path):
    file = Path(shutil.copy(backup, tmp_path))
    for step in ("tables:dump", "archive:Writer.add_file", "manifest:verify"):
        original.kill_after(step, "backup", file)
        assert file.read_bytes() == backup.read_bytes()
    original.manage("backup", tmp_path / "another.tar")
    assert {path.name for path in tmp_path.iterdir()} == {file.name, "another.tar"}


def test_a_refused_restore_changes_nothing(backup, tmp_path):
    site = Site(tmp_path / "site").fill("bob")
    before = site.data(), site.files()
    assert "--overwrite" in site.manage("restore", backup, status=2)
    (cut := tmp_path / "cut.tar").write_bytes(backup.read_bytes().rstrip(b"\0")[:-1])
    newer = with_manifest(
        backup, tmp_path / "newer.tar", lambda it: it["migrations"].append(["agents", "9999_new"])
    )
    for file in (cut, newer, tmp_path / "missing.tar"):
        assert "Traceback" not in site.manage("restore", file, "--overwrite", status=2)
    assert (site.data(), site.files()) == before


def test_a_damaged_database_and_damaged_files_are_replaced(original, backup, tmp_path):
    site = Site(Path(shutil.copytree(original.folder, tmp_path / "site")))
    for path in (site.var / "site.sqlite3", *site.var.glob("store/??/*")):
        path.write_bytes(b"damaged" * 1000)
    site.manage("restore", backup, status=2)
    site.manage("restore", backup, "--overwrite")
    assert (site.data(), site.files()) == (original.data(), original.files())
    assert [path.read_bytes()[:7] for path in site.var.glob("*.before-*")] == [b"damaged"]


@pytest.mark.parametrize("users", [(), ("ada",)], ids=["no_files", "files"])
def test_a_restore_ends_the_outage_of_a_lost_store(users, tmp_path):
    upload = "from tournament.core.files import store; store.put(b'new')"
    source, site = Site(tmp_path / "source").fill(*users), Site(tmp_path / "site").fill("bob")
    source.manage("backup", backup := tmp_path / "backup.tar")
    site.python("-c", "from tournament.core.files import store; store.note_usage()")
    shutil.rmtree(site.var / "store")
    assert "not mounted" in site.python("-c", upload, status=1)
    site.manage("restore", backup, "--overwrite")
    assert all(name in site.files() for name in source.files() if name.startswith("var/store"))
    site.python("-c", upload)


def test_single_sign_on_accounts_are_restored_without_its_settings(tmp_path):
    source = Site(tmp_path / "source").fill("ada", **SSO)
    source.sql(
        "INSERT INTO socialaccount_socialaccount (provider, uid, last_login, date_joined, "
        "extra_data, user_id) VALUES ('uni', 'a1', '2027-01-01 00:00:00', '2027-01-01 00:00:00', "
        "'{}', 1)"
    )
    source.manage("backup", tmp_path / "sso.tar", **SSO)
    site = Site(tmp_path / "site")
    site.manage("restore", tmp_path / "sso.tar")
    assert site.sql("SELECT uid FROM socialaccount_socialaccount") == [("a1",)]


@pytest.mark.database
def test_a_backup_with_an_older_schema_is_restored_and_migrated(new_site, tmp_path):
    with tarfile.open(ROOT / "tests/system/released/2e996a7.tar.xz") as release:
        for member in filter(tarfile.TarInfo.isfile, release):
            path = tmp_path / "old/var" / member.name.removeprefix("site/")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(release.extractfile(member).read())
    old, site = Site(tmp_path / "old"), new_site()
    old.manage("backup", tmp_path / "old.tar")
    site.manage("restore", tmp_path / "old.tar")
    site.manage("migrate", "--check", "--skip-checks")
    query = "SELECT id, replay_sha256 FROM tournaments_match ORDER BY id"
    assert site.sql(query) == old.sql(query) != []
    assert site.files() == old.files()
    with (tmp_path / "old.tar").open("rb") as file:
        applied = len(manifest.verify(file).migrations)
    assert applied < len(site.sql("SELECT id FROM django_migrations"))
