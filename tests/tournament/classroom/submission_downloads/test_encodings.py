"""Tests for downloads with names that are not Unicode."""

import os

import pytest

from pacman_engine.text_decoding import NotUnicode
from tests.tournament.classroom.submission_downloads.downloads import (
    Result,
    agent,
    write,
    zipped_in,
)

NAMES = {"김민준", "이서연", "박지훈"}
CLASS = {f"{name}/myTeam.py": agent(name) for name in NAMES}


@pytest.mark.parametrize("form", ["teams.zip", "teams.tar.gz", "teams", "outer.zip"])
def test_team_names_are_never_guessed(form, tmp_path):
    path, data = tmp_path / form, zipped_in("cp949", CLASS)
    if form == "teams.zip":
        path.write_bytes(data)
    elif form == "outer.zip":
        write(path, {"section 1.zip": data})
    else:
        write(path, {os.fsdecode(name.encode("cp949")): code for name, code in CLASS.items()})
    with pytest.raises(NotUnicode) as raised:
        Result(path)
    assert set(raised.value.data.decode("cp949").split()) == NAMES
    assert Result(path, encoding="cp949").names == NAMES


def test_the_encoding_of_one_download_does_not_garble_another(tmp_path):
    (tmp_path / "a.zip").write_bytes(zipped_in("cp850", {"teams/Müller/myTeam.py": agent("a")}))
    other = write(tmp_path / "b.zip", CLASS)
    assert Result(tmp_path / "a.zip", other, encoding="cp850").names == {"Müller", *NAMES}


def test_documents_junk_and_the_contents_of_students_zips_need_no_encoding(tmp_path):
    own = zipped_in("cp932", {"myTeam.py": agent("c"), "メモ.txt": b"1"})
    files = {"Owls/myTeam.py": agent("a"), "Owls/Übung.pdf": b"1", "Owls/.git/é": b"1"}
    (tmp_path / "teams.zip").write_bytes(zipped_in("cp850", files | {"Bats.zip": own}))
    (tmp_path / "Foxes.zip").write_bytes(own)
    teams = Result(tmp_path / "teams.zip").teams
    assert set(teams) == {"Owls", "Bats"}
    assert sum("UTF-8" in remark for remark in teams["Bats"].remarks) == 1
    assert Result(tmp_path / "Foxes.zip").names == {"Foxes"}
