"""Archives inside archives, in every accepted format."""

from itertools import product

import pytest

from tests.tournament.classroom.submission_downloads.downloads import (
    PACKERS,
    Result,
    agent,
    packed,
    tarred,
    write,
    zipped,
)

NESTINGS = list(product(PACKERS, repeat=2))


def teams(*names):
    return {f"{name}/myTeam.py": agent(name) for name in names}


@pytest.mark.parametrize(("outer", "inner"), NESTINGS)
def test_sections_are_read_in_any_nesting(tmp_path, outer, inner):
    files = packed("section 1", inner, teams("owls", "foxes"))
    files |= packed("section 2", inner, teams("hares", "bats"))
    result = Result(write(tmp_path, packed("class", outer, files)) / f"class{outer}")
    assert (result.names, result.skipped) == ({"owls", "foxes", "hares", "bats"}, [])


@pytest.mark.parametrize("beside", [{}, {"setup.py": b"pass\n"}], ids=["alone", "with a script"])
@pytest.mark.parametrize(("outer", "inner"), NESTINGS)
def test_a_teams_own_archive_is_read_in_any_nesting(tmp_path, outer, inner, beside):
    own = packed("owls", outer, packed("code", inner, {"myTeam.py": agent("owls")}) | beside)
    result = Result(write(tmp_path / "class.zip", teams("bats", "hares") | own))
    assert (result.main("owls"), result.skipped) == (agent("owls"), [])


def test_an_archive_that_could_not_be_searched_for_teams_is_named(read):
    """Without its checksum, the archive is still acceptable as an upload."""
    cut = tarred({"myTeam.py": agent(), **teams("owls", "foxes")})[:-8]
    result = read(teams("bats", "hares") | {"Friday.tar.gz": cut})
    assert any("Friday.tar.gz" in one and "damaged" in one for one in result.warnings)


def test_a_section_that_is_too_deep_is_skipped_for_that_reason(tmp_path):
    files = teams("bats", "hares") | {"deep.zip": zipped(teams("owls", "foxes"))}
    files = {"section 1.zip": zipped({"section 2.zip": zipped(files)})}
    result = Result(write(tmp_path / "class.zip", files))
    assert (result.names, result.skipped) == ({"bats", "hares"}, ["deep.zip"])
    assert "3 other archives" in result.reasons[0]


@pytest.mark.parametrize(
    ("name", "data", "mentioned"),
    [
        ("section 2.7z", b"7z\xbc\xaf", "7z"),
        ("section 2.rar", b"Rar!", "RAR"),
        ("section 2.tar.xz", b"\xfd7zXZ", "xz"),
        ("section 2.tar.gz", tarred(teams("owls", "foxes"))[:60], "damaged"),
    ],
    ids=["7z", "rar", "xz", "damaged"],
)
def test_an_unreadable_section_is_named(read, name, data, mentioned):
    result = read({"section 1.tar.gz": tarred(teams("bats", "hares")), name: data})
    assert (result.names, result.skipped) == ({"bats", "hares"}, [name])
    assert mentioned in result.reasons[0]
