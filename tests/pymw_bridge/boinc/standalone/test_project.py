"""Tests for creating and opening a standalone project's folder: settings, keys and files."""

from __future__ import annotations

import json

import pytest

from pymw_bridge.boinc.protocol.xml_reader import ProtocolError
from pymw_bridge.boinc.rows import InputFile
from pymw_bridge.boinc.standalone.project import Project, ProjectError, default_folder

URL = "http://127.0.0.1:8080/"


@pytest.fixture
def create(tmp_path):
    """Factory for a project in `tmp_path / "deep" / "project"`, which is closed at teardown."""
    made = []

    def make(**settings):
        options = {"name": "Pröject", "master_url": URL} | settings
        made.append(Project.create(tmp_path / "deep" / "project", **options))
        return made[-1]

    yield make
    for project in made:
        project.close()


def reopened(project):
    again = Project.open(project.folder)
    again.close()
    return again


def test_a_project_is_the_same_when_it_is_opened_again(create):
    project = create()
    assert reopened(project).settings == project.settings
    assert (project.settings.name, project.settings.master_url) == ("Pröject", URL)
    assert project.settings.believe_all
    assert len(project.settings.secret) == 32


def test_two_projects_share_no_key(create, tmp_path):
    one = create().settings
    other = Project.create(tmp_path / "other", name="Other", master_url=URL)
    other.close()
    assert one.secret != other.settings.secret
    assert one.public_key != other.settings.public_key


def test_the_private_key_matches_the_public_key(create):
    project = create()
    assert project.signing_key().public_text == project.settings.public_key


def test_secrets_are_readable_only_by_their_owner(create):
    project = create()
    keys = project.folder / "keys"
    assert keys.stat().st_mode & 0o777 == 0o700
    for name in ("code_sign", "secret"):
        assert (keys / name).stat().st_mode & 0o777 == 0o600


def test_a_missing_private_key_is_an_error_only_when_signing(create):
    project = create()
    (project.folder / "keys" / "code_sign").unlink()
    assert reopened(project).settings == project.settings
    with pytest.raises(ProjectError, match="code_sign"):
        project.signing_key()


def test_settings_can_be_given_and_edited(create):
    project = create(quorum=3, believe_all=False, horizon=120)
    path = project.folder / "project.json"
    content = json.loads(path.read_text("utf-8"))
    content["settings"]["next_rpc_delay"] = 5
    path.write_text(json.dumps(content), "utf-8")
    settings = reopened(project).settings
    assert (settings.quorum, settings.believe_all, settings.horizon) == (3, False, 120)
    assert settings.next_rpc_delay == 5


@pytest.mark.parametrize(
    ("given", "complaint"),
    [
        ({"quorum": "3"}, "quorum"),
        ({"quorum": 1.5}, "quorum"),
        ({"believe_all": 1}, "believe_all"),
        ({"public_key": "mine"}, "public_key"),
        ({"colour": "red"}, "colour"),
        ({"name": ""}, "name"),
        ({"name": "a\nb"}, "name"),
        ({"name": "x" * 300}, "name"),
        ({"master_url": "http://localhost/"}, "127.0.0.1"),
        ({"master_url": "http://127.0.0.1"}, "slash"),
        ({"master_url": "ftp://127.0.0.1/"}, "http"),
    ],
)
def test_bad_settings_are_refused_and_leave_no_project(create, tmp_path, given, complaint):
    with pytest.raises(ProjectError, match=complaint):
        create(**given)
    with pytest.raises(ProjectError, match="there is no project"):
        Project.open(tmp_path / "deep" / "project")


def test_a_project_cannot_be_created_twice(create):
    project = create()
    with pytest.raises(ProjectError, match="already"):
        create(name="Another")
    assert reopened(project).settings == project.settings


def test_opening_an_empty_folder_explains_how_to_create_a_project(tmp_path):
    with pytest.raises(ProjectError, match=r"pymw_bridge\.boinc serve --dir"):
        Project.open(tmp_path)
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(
    "damage",
    [
        lambda folder: (folder / "project.json").write_text("{"),
        lambda folder: (folder / "project.json").write_text("[]"),
        lambda folder: (folder / "project.json").write_text('{"format": "other/1"}'),
        lambda folder: (folder / "project.json").write_bytes(b"\xff\xfe"),
        lambda folder: (folder / "keys" / "secret").write_text("no hex"),
        lambda folder: (folder / "keys" / "secret").unlink(),
        lambda folder: (folder / "keys" / "code_sign_public").unlink(),
        lambda folder: (folder / "project.sqlite3").write_bytes(b"no database" * 1000),
    ],
    ids=["cut off", "list", "format", "bytes", "secret", "no secret", "no key", "database"],
)
def test_a_damaged_project_is_refused_with_a_reason(create, damage):
    project = create()
    project.close()
    damage(project.folder)
    with pytest.raises(ProjectError, match=r"project"):
        Project.open(project.folder)


def test_files_are_stored_by_name_and_never_overwritten(create, tmp_path):
    project = create()
    source = tmp_path / "source"
    source.write_bytes(b"from a file")
    project.store_file("one", b"from bytes")
    project.store_file("two", source)
    project.store_file("one", b"something else")
    found = {file.name: file.read_bytes() for file in project.files.iterdir()}
    assert found == {"one": b"from bytes", "two": b"from a file"}
    assert project.locate(InputFile("two", "task", "", "", 11)).read_bytes() == b"from a file"


@pytest.mark.parametrize("name", ["", "..", "../x", "a/b", "/etc/passwd", ".hidden", "a" * 300])
def test_a_file_cannot_be_stored_outside_the_files_folder(create, name):
    project = create()
    with pytest.raises((ValueError, ProtocolError)):
        project.store_file(name, b"x")
    assert list(project.files.iterdir()) == []


def test_the_default_folder_can_be_chosen_in_the_environment(monkeypatch, tmp_path):
    monkeypatch.delenv("PYMW_BOINC_PROJECT", raising=False)
    assert default_folder().parts == ("var", "boinc")
    monkeypatch.setenv("PYMW_BOINC_PROJECT", str(tmp_path))
    assert default_folder() == tmp_path
