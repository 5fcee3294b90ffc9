"""Tests for `manage.py boinc_release`, which manages signing keys, signatures and app versions."""

from __future__ import annotations

import gzip
import stat
from dataclasses import replace
from hashlib import sha256
from io import StringIO
from pathlib import Path

import pytest
from django.core.management import CommandError, call_command

from pacman_engine import ENGINE_VERSION
from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.rows import InputFile
from pymw_bridge.boinc.signing import SigningKey, verify, verify_file, verify_successor
from pymw_bridge.boinc.worker_build_folder import WorkerFolder
from pymw_bridge.interpreter.constants import WASMTIME
from tests.pymw_bridge.boinc.fake_client import LINUX
from tests.pymw_bridge.boinc.fake_worker_folder import write_worker
from tests.tournament.volunteers.boinc_client import BoincClient, publish_app, submit_workunits
from tournament.core.files import store
from tournament.volunteers import project
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.checks import check_private_key, check_program, check_project
from tournament.volunteers.keyring import UnusableKeyring, keyring, keyring_path
from tournament.volunteers.models import AppVersion

pytestmark = pytest.mark.django_db
WINDOWS, MAC = "windows_x86_64", "arm64-apple-darwin"
CURRENT_APP = project.APPS[ENGINE_VERSION]


@pytest.fixture(autouse=True)
def _elsewhere(tmp_path, monkeypatch):
    """Change to a temporary working directory with a file `worker` and an app in `native`."""
    monkeypatch.chdir(tmp_path)
    Path("worker").write_bytes(b"a program")
    write_native_worker(LINUX)


def release(*words):
    out = StringIO()
    call_command("boinc_release", *map(str, words), stdout=out)
    return out.getvalue()


def release_error(*words):
    with pytest.raises(CommandError) as caught:
        release(*words)
    assert caught.value.returncode == 2 or "argument" in str(caught.value)
    return str(caught.value)


@pytest.fixture
def key():
    release("keygen", "key")
    release("use", "key.pub")


def published():
    (version,) = DjangoStore().app_versions([LINUX])
    return version


def test_a_private_key_is_for_its_owner_only_and_never_overwritten():
    output = release("keygen", "key")
    assert stat.S_IMODE(Path("key").stat().st_mode) == 0o600
    assert "boinc_release use key.pub" in output
    content = Path("key").read_bytes()
    assert "exists" in release_error("keygen", "key")
    assert Path("key").read_bytes() == content


def test_a_private_key_cannot_be_created_in_var(settings):
    assert str(settings.VAR) in release_error("keygen", settings.VAR / "key")
    assert not (settings.VAR / "key").exists()


def test_signing_needs_neither_database_nor_site(key, django_assert_num_queries):
    with django_assert_num_queries(0):
        release("sign", "worker", "--key", "key", "--to", "worker.sig")
    assert verify_file(keyring().public_key, Path("worker"), Path("worker.sig").read_text())


def test_a_signature_replaces_only_a_signature(key):
    for _ in range(2):
        release("sign", "worker", "--key", "key", "--to", "worker.sig")
    assert "not a signature" in release_error("sign", "worker", "--key", "key", "--to", "key")


@pytest.mark.parametrize("app", project.APPS.values())
def test_a_stored_program_of_an_older_release_gets_no_jobs(bob, app):
    publish_app(app=app)
    submit_workunits(app_name=app)
    assert not BoincClient.of(bob).ask().results
    assert project.playable_apps() == set()


def write_native_worker(*platforms, **options):
    write_worker(Path("native"), *platforms, **options)


def sent_to(person, platform=LINUX):
    """Return the (app name, platform) pairs that a new host on `platform` gets with its
    first jobs.
    """
    reply = BoincClient.of(person).ask(platforms=(platform,))
    assert len({unit.app_name for unit in reply.workunits}) == len(reply.app_versions)
    return {(version.app_name, version.platform) for version in reply.app_versions}


def test_a_native_worker_is_signed_and_published_for_all_systems_at_once(key, bob):
    write_native_worker(LINUX, WINDOWS, MAC)
    release("sign", "native", "--key", "key")
    Path("key").unlink()
    output = release("publish", "native")
    assert output.count("1.00") == 3
    versions = DjangoStore().app_versions([WINDOWS, MAC, LINUX])
    assert {version.platform for version in versions} == {WINDOWS, MAC, LINUX}
    submit_workunits(app_name=CURRENT_APP)
    reply = BoincClient.of(bob).ask(platforms=(WINDOWS,))
    (version,) = reply.app_versions
    assert [(ref.open_name, ref.main_program) for ref in version.file_refs] == [
        ("", True),
        ("library", False),
    ]
    assert [Path(ref.file_name).suffix for ref in version.file_refs] == [".exe", ".dll"]
    files = {file.name: file for file in reply.files}
    for ref in version.file_refs:
        file = DjangoStore().public_file(ref.file_name)
        assert verify(keyring().public_key, file.md5, files[ref.file_name].signature)
        assert project.locate(file).stat().st_size == files[ref.file_name].nbytes


def test_clients_are_offered_a_compressed_worker_and_image(key, bob):
    content = b"a long program " * 10_000
    Path("worker").write_bytes(content)
    replace(WorkerFolder.at(Path("worker")), wasmtime=WASMTIME).write()
    release("publish", ".", "--key", "key")
    name = sha256(content).hexdigest()
    image = InputFile("image_1", "image", name, "0" * 32, len(content), sticky=True)
    project.stage(image, content)
    submit_workunits(files=(image,))
    client = BoincClient.of(bob)
    for file in client.ask().files:
        (url,) = file.gzipped_urls
        packed = b"".join(client.get(url).streaming_content)
        assert len(packed) == file.gzipped_nbytes < len(content) / 10
        assert gzip.decompress(packed) == content
    # The compressed copies are not listed in the file store.
    assert {len(name) for name in store.names()} == {64}


def test_an_unsigned_or_wrongly_signed_native_worker_is_rejected_entirely(key):
    write_native_worker(LINUX, WINDOWS)
    assert "is not signed" in release_error("publish", "native")
    Path("other").write_bytes(SigningKey.generate().dump())
    assert "key that the site uses" in release_error("publish", "native", "--key", "other")
    release("sign", "native", "--key", "key")
    Path("native", WINDOWS, "pyboinc.exe").write_bytes(b"half")
    assert "has changed" in release_error("publish", "native")
    assert not AppVersion.objects.exists()


def test_every_publication_gets_its_own_version_number(key):
    release("publish", "native", "--key", "key")
    write_native_worker(LINUX, WINDOWS)
    assert release("publish", "native", "--key", "key").count("1.01") == 2
    write_native_worker(LINUX)
    assert "1.02" in release("publish", "native", "--key", "key")
    assert "exists" in release_error("publish", "native", "--key", "key", "--number", "1.01")
    release("deprecate", "1.01")
    assert DjangoStore().app_versions([WINDOWS]) == []


def test_jobs_of_the_first_engine_version_go_to_no_client(key, bob):
    write_native_worker(LINUX, WINDOWS)
    release("publish", "native", "--key", "key")
    submit_workunits(app_name=project.APPS["1"])
    assert sent_to(bob, WINDOWS) == sent_to(bob, LINUX) == set()


def test_a_native_worker_plays_nothing_that_needs_another_wasmtime(key, bob):
    write_native_worker(WINDOWS, wasmtime="1.0.0")
    release("publish", "native", "--key", "key")
    submit_workunits(app_name=CURRENT_APP)
    assert sent_to(bob, WINDOWS) == set()


@pytest.mark.parametrize(
    "words",
    [
        ("sign", "native", "--key", "key", "--to", "worker.sig"),
        ("sign", "worker", "--key", "key"),
        ("publish", ".", "--key", "key"),
    ],
)
def test_conflicting_options_are_rejected_with_advice(key, words):
    write_native_worker(LINUX)
    output = release_error(*words)
    assert "--" in output or "make worker" in output
    assert not AppVersion.objects.exists()


def test_publishing_requires_a_public_key():
    release("keygen", "key")
    assert "boinc_release use" in release_error("publish", "native", "--key", "key")


def test_versions_count_up_on_each_platform(key):
    release("publish", "native", "--key", "key")
    assert "1.01" in release("publish", "native", "--key", "key")
    write_worker(Path("windows"), WINDOWS)
    assert "1.00" in release("publish", "windows", "--key", "key")
    assert "exists" in release_error("publish", "native", "--key", "key", "--number", "1.01")


def test_a_deprecated_version_is_sent_to_nobody(key):
    release("publish", "native", "--key", "key")
    release("deprecate", "1.00")
    assert DjangoStore().app_versions([LINUX]) == []
    assert "deprecated" in release("list")
    assert "1.00 is not in use" in release_error("deprecate", "100")


def test_a_new_key_must_be_signed_by_the_previous_key(key):
    release("publish", "native", "--key", "key")
    former = keyring().public_key
    release("keygen", "new")
    assert "introduce" in release_error("use", "new.pub")
    release("introduce", "new.pub", "--key", "key", "--to", "introduction")
    assert "publish the app again" in release("use", "new.pub", "--introduction", "introduction")
    keys = keyring()
    assert verify_successor(former, keys.public_key, keys.introductions[former])
    assert DjangoStore().app_versions([LINUX]) == []
    release("publish", "native", "--key", "new")
    assert published().number == 101


def test_a_client_that_trusts_the_previous_key_receives_the_new_one(key, bob):
    former = keyring().public_key
    release("keygen", "new")
    release("introduce", "new.pub", "--key", "key", "--to", "introduction")
    release("use", "new.pub", "--introduction", "introduction")
    reply: SchedulerReply = BoincClient.of(bob).ask(code_sign_key=former.strip())
    assert reply.code_sign_key.strip() == keyring().public_key.strip()
    assert verify_successor(former, reply.code_sign_key, reply.code_sign_key_signature)


def test_a_key_change_signed_by_an_unrelated_key_is_rejected(key):
    release("keygen", "new")
    release("keygen", "strangers")
    release("introduce", "new.pub", "--key", "strangers", "--to", "introduction")
    release_error("use", "new.pub", "--introduction", "introduction")
    release("use", "new.pub", "--forget")
    assert keyring().introductions == {}


def test_using_the_same_key_again_deprecates_nothing(key):
    release("publish", "native", "--key", "key")
    release("use", "key.pub")
    assert published()


@pytest.mark.parametrize(
    "words",
    [
        ("use", "worker"),
        ("publish", "native", "--key", "worker"),
        ("publish", "missing", "--key", "key"),
        ("publish", "worker", "--key", "key"),
        ("publish", "native", "--key", "key", "--number", "one"),
        ("sign", "worker", "--key", "key", "--to", "no/such/folder"),
    ],
)
def test_invalid_arguments_are_rejected_with_a_message(key, words):
    assert release_error(*words)
    assert not AppVersion.objects.exists()


def test_a_corrupt_keyring_is_named_in_the_error(key):
    keyring_path().write_text("{}")
    with pytest.raises(UnusableKeyring, match="public_keys"):
        keyring()


def test_the_system_check_reports_a_missing_key_and_a_local_url(settings):
    assert check_project() == []
    settings.PYMW_INTERFACE = "boinc"
    settings.SITE_URL = "http://localhost:8000"
    assert [message.id for message in check_project()] == ["tournament.E006", "tournament.W007"]
    settings.SITE_URL = "https://contest.example"
    release("keygen", "key")
    release("use", "key.pub")
    assert check_project() == []


def test_doctor_reports_that_no_program_is_published(settings, key):
    assert check_program() == []
    settings.PYMW_INTERFACE = "fallback"
    assert [message.id for message in check_program()] == ["tournament.W009"]
    publish_app(99, app=project.APP_NAME)
    assert "older release" in check_program()[0].msg
    write_native_worker(WINDOWS)
    release("publish", "native", "--key", "key", "--number", "1.00")
    assert check_program() == []
    assert project.playable_apps() == set(project.APPS.values()) - {project.APPS["1"]}
    release("deprecate", "1.00")
    assert [message.id for message in check_program()] == ["tournament.W009"]


def test_keygen_creates_a_private_folder_for_the_key():
    release("keygen", "keys/contest")
    assert Path("keys/contest.pub").is_file()
    assert Path("keys").stat().st_mode & 0o077 == 0


def test_the_check_finds_a_private_key_on_the_web_server(settings, key):
    assert check_private_key() == []
    (settings.VAR / "boinc" / "key").write_bytes(Path("key").read_bytes())
    assert [message.id for message in check_private_key()] == ["tournament.W008"]
