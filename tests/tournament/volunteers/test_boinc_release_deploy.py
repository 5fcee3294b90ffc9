"""Tests for `manage.py boinc_release deploy`, which signs and publishes the app in one step."""

from __future__ import annotations

import shutil
import stat
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

import pytest

from pymw_bridge.boinc.signing import SigningKey, verify
from tests.pymw_bridge.boinc.fake_client import LINUX
from tests.pymw_bridge.boinc.fake_worker_folder import write_worker
from tests.tournament.volunteers.test_boinc_release import WINDOWS, release, release_error
from tournament.processes.app_build import own_platform
from tournament.volunteers.keyring import keyring
from tournament.volunteers.models import AppFile, AppVersion

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def key(tmp_path, monkeypatch) -> Path:
    """Work in a temporary folder with a built app, and return the default path of the key."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    write_worker(Path("native"), LINUX, WINDOWS)
    return tmp_path / "config" / "pacman-tournament" / "signing-key"


def in_use():
    return set(AppVersion.objects.workers().values_list("number", "platform"))


def test_one_command_creates_a_key_and_publishes_a_signed_app(key):
    assert str(key) in release("deploy", "native")
    assert stat.S_IMODE(key.stat().st_mode) == 0o600
    public = SigningKey.load(key.read_bytes()).public_text
    assert keyring().public_key == public.strip()
    assert in_use() == {(100, LINUX), (100, WINDOWS)}
    assert all(verify(public, file.md5, file.signature) for file in AppFile.objects.all())


def test_a_second_run_changes_nothing(key):
    release("deploy", "native")
    before = key.read_bytes(), keyring(), in_use()
    assert str(key) in release("deploy", "native")
    assert (key.read_bytes(), keyring(), in_use()) == before


def test_a_changed_app_is_published_as_the_next_version_with_the_same_key():
    release("deploy", "native")
    keys = keyring()
    app = write_worker(Path("newer"), LINUX)
    program, library = app.files[LINUX]
    (app.folder / program.path).write_bytes(b"newer")
    program = replace(program, sha256=sha256(b"newer").hexdigest())
    replace(app, files={LINUX: (program, library)}).write()
    release("deploy", "newer")
    assert in_use() == {(100, LINUX), (100, WINDOWS), (101, LINUX)}
    assert keyring() == keys


def test_a_deprecated_app_is_published_again():
    release("deploy", "native")
    release("deprecate", 100)
    release("deploy", "native")
    assert in_use() == {(101, LINUX), (101, WINDOWS)}


@pytest.mark.parametrize("site_uses_key", [False, True])
def test_a_run_continues_after_earlier_steps(site_uses_key):
    release("keygen", "own")
    if site_uses_key:
        release("use", "own.pub")
    release("deploy", "native", "--key", "own")
    assert keyring().public_key == Path("own.pub").read_text().strip()
    assert in_use() == {(100, LINUX), (100, WINDOWS)}


@pytest.mark.parametrize("key_exists", [False, True])
def test_the_key_that_the_site_uses_is_never_replaced(key, key_exists):
    release("deploy", "native", "--key", "own")
    if key_exists:
        release("keygen", key)
    before = keyring(), in_use()
    assert str(key) in release_error("deploy", "native")
    assert (keyring(), in_use()) == before
    assert key.exists() == key_exists


def test_a_file_that_is_not_a_key_is_left_alone():
    Path("notes").write_text("notes")
    assert "notes" in release_error("deploy", "native", "--key", "notes")
    assert Path("notes").read_text() == "notes"


def test_the_key_cannot_be_stored_in_the_data_folder(settings):
    Path("link").symlink_to(settings.VAR)
    release_error("deploy", "native", "--key", "link/key")
    assert not Path("link/key").exists()


def test_an_app_from_another_release_is_rejected():
    write_worker(Path("old"), LINUX, wasmtime="1.0.0")
    release_error("deploy", "old")
    assert not in_use()


def test_an_installation_without_the_source_code_names_the_way_to_build(settings, tmp_path, key):
    settings.BASE_DIR = tmp_path
    assert "make worker" in release_error("deploy")
    assert not key.exists()


def test_a_failed_build_changes_nothing(key):
    release_error("deploy", "--platform", "abacus")
    assert not key.exists()
    assert not keyring().public_key


@pytest.mark.system
def test_building_again_gives_the_app_that_is_already_published(settings):
    release("deploy", "--platform", own_platform())
    shutil.rmtree(settings.VAR / "worker")
    release("deploy", "--platform", own_platform())
    assert in_use() == {(100, own_platform())}
