"""Tests of what a backup contains while the site writes, and when files or the disk fail."""

from __future__ import annotations

import errno
import gzip
import io
import json
import tarfile
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, time
from decimal import Decimal
from uuid import uuid4

import pytest
from django.core.management import CommandError, call_command
from django.db import connection, models

from tests.tournament.factories import add_agent
from tournament.core.files import store
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.processes.backup import archive, creation, keys, tables
from tournament.processes.backup.archive import BackupError

pytestmark = [pytest.mark.database, pytest.mark.usefixtures("database_file")]


@pytest.fixture(autouse=True)
def _locks_in_order():
    """Skip the lock order check, which knows only the site's own tables."""


@pytest.fixture
def file(settings, tmp_path):
    settings.IMAGES = tmp_path / "images"
    (tmp_path / "backups").mkdir()
    return tmp_path / "backups/site.tar"


def rows_in(file, table):
    with tarfile.open(file) as tar:
        return gzip.decompress(tar.extractfile(f"database/{table}.jsonl.gz").read()).splitlines()


def test_writers_continue_and_the_backup_shows_one_moment(file, monkeypatch):
    def register(name):
        User.objects.create(username=name)
        Team.objects.create(name=name, slug=name)
        with pytest.raises(store.DeletionBlocked), store.deleting():
            pass
        connection.close()

    def dump_and_write(name, rows):
        if name == "agents_team":  # The accounts have been read, but the teams have not.
            with ThreadPoolExecutor() as threads:
                threads.submit(register, "late").result()
        return dump(name, rows)

    dump = tables.dump
    monkeypatch.setattr(tables, "dump", dump_and_write)
    creation.back_up(file)
    assert rows_in(file, "accounts_user") == rows_in(file, "agents_team") == []
    assert Team.objects.count() == 1
    assert file.stat().st_mode & 0o777 == 0o600


def test_lost_files_are_reported_and_the_previous_backup_is_kept(file):
    team = Team.objects.create(name="Owls", slug="owls")
    digests = [add_agent(team, sha256=store.put(code)).sha256 for code in (b"a", b"b", b"c")]
    creation.back_up(file)
    complete = file.read_bytes()
    store.path(digests[0]).unlink()
    store.path(digests[1]).write_bytes(b"damaged")
    for _ in range(2):
        with pytest.raises(SystemExit, match="1"):
            call_command("backup", str(file), stdout=io.StringIO(), stderr=(said := io.StringIO()))
    assert [digest in said.getvalue() for digest in digests] == [True, True, False]
    assert len(rows_in(file, "agents_agent")) == 3
    assert file.with_name("site.tar.earlier").read_bytes() == complete


def test_a_full_disk_leaves_the_previous_backup_and_nothing_else(file, monkeypatch):
    def fail(writer):
        raise OSError(errno.ENOSPC, "No space left on device")

    creation.back_up(file)
    previous = file.read_bytes()
    monkeypatch.setattr(archive.Writer, "finish", fail)
    with pytest.raises(CommandError, match="full"):
        call_command("backup", str(file))
    assert [path.read_bytes() for path in file.parent.iterdir()] == [previous]


def test_keys_are_included_unless_the_environment_contains_them(tmp_path, monkeypatch):
    (tmp_path / "saml.key").write_text("private")
    monkeypatch.setenv("SAML_KEY_FILE", str(tmp_path / "saml.key"))
    monkeypatch.setenv("SAML_CERTIFICATE", "public")
    monkeypatch.setenv("SECRET_KEY", "x" * 32)
    found, notes = keys.collect(with_signing_key=True)
    assert (found, len(notes)) == ({"keys/saml.key": b"private\n"}, 2)
    assert keys.install(found, keys.fingerprint("x" * 32), ".old") == []
    (warning,) = keys.install(found, keys.fingerprint("y" * 32), ".old")
    assert "SECRET_KEY" in warning


@pytest.fixture
def sample_model():
    from django.apps.registry import Apps

    class Sample(models.Model):  # noqa: DJ008
        text = models.TextField()
        blob = models.BinaryField(null=True)
        document = models.JSONField(null=True)
        number = models.FloatField(null=True)
        amount = models.DecimalField(max_digits=7, decimal_places=2, null=True)
        moment = models.DateTimeField(null=True)
        at = models.TimeField(null=True)
        key = models.UUIDField(null=True)
        big = models.BigIntegerField(null=True)

        class Meta:
            app_label, apps = "sample", Apps()

    with connection.schema_editor() as editor:
        editor.create_model(Sample)
    yield Sample
    with connection.schema_editor() as editor:
        editor.delete_model(Sample)


def test_values_and_counters_survive_exactly(sample_model):
    rows = sample_model.objects
    # MariaDB refuses JSON with an unpaired surrogate.
    character = "👻" if getattr(connection, "mysql_is_mariadb", False) else "\ud800"
    rows.create(
        text="👻 é\0'\"\\%s\r\n\u2028 ",
        blob=bytes(range(256)),
        document={"z": [0.1 + 0.2, 2**70, None], "a": character},
        number=1 / 3e300,
        amount=Decimal("-12345.60"),
        moment=datetime(2027, 3, 28, 1, 2, 3, 4, UTC),
        at=time(23, 59, 59, 999_999),
        key=uuid4(),
        big=2**63 - 1,
    )
    rows.bulk_create(sample_model(blob=b"", number=n / 7) for n in range(600))
    deleted = rows.create().pk
    rows.filter(pk=deleted).delete()
    before = repr(list(rows.order_by("pk").values()))
    table = tables.dump(sample_model._meta.db_table, dumped := io.BytesIO())
    with connection.schema_editor() as editor:
        editor.delete_model(sample_model)
        editor.create_model(sample_model)
    tables.load(table, gzip.decompress(dumped.getvalue()).splitlines())
    assert repr(list(rows.order_by("pk").values())) == before
    assert rows.create().pk > deleted


def test_a_value_that_the_database_alters_is_noticed(sample_model):
    sample_model.objects.create(big=1)
    table = tables.dump(sample_model._meta.db_table, dumped := io.BytesIO())
    row = json.loads(gzip.decompress(dumped.getvalue()))
    row[table.columns.index("big")] = "007"
    with pytest.raises(BackupError):
        tables.load(table, [json.dumps(row).encode()])
