"""However the same solutions are packed or nested, the findings are the same."""

import io
import random
from functools import cache, partial

import pytest

from tests.made_up_solutions import disguised_copy, solution
from tests.tournament.classroom.submission_downloads.downloads import PACKERS, Result, packed, write
from tournament.classroom.similarity.code_selection import select
from tournament.classroom.similarity.fingerprints import compare, fingerprints_of
from tournament.classroom.similarity.reference_zips import SolutionZip, pack_solutions

SEEDS = range(40)
OWN = {name: solution(name, 2) for name in ("owls", "bats", "hares", "foxes", "moles")}
SOLUTIONS = {name: {"myTeam.py": text} for name, text in OWN.items()} | {
    "copiers": {"myTeam.py": disguised_copy(OWN["owls"])},
    "borrowers": {
        "myTeam.py": f"import plans\n{solution('borrowers', 1)}",
        "plans.py": OWN["bats"].replace("def createTeam", "def unused"),
    },
    "voles": {"my_team.py": solution("voles", 2)},
}
JUNK = {
    ".DS_Store": b"\0",
    "__MACOSX/._myTeam.py": b"\0",
    "README.md": b"# Notes",
    "report.pdf": b"%PDF",
    ".venv/lib/site-packages/other/myTeam.py": OWN["moles"].encode(),
}


def random_download(seed, folder):
    """Return the path of the solutions, packed at random within the limits on nesting."""
    pick = random.Random(seed)

    def pack(name, files):
        junk = dict(pick.sample(sorted(JUNK.items()), pick.randrange(3)))
        return packed(name, pick.choice(["", "", *PACKERS]), files | junk)

    def team(name):
        files = {path: text.encode() for path, text in SOLUTIONS[name].items()}
        if wrapper := pick.choice(["", "", "src", "pacman-contest", name]):
            files = pack(wrapper, files)
        return pack(name, files)

    def group(names):
        return {path: data for name in names for path, data in team(name).items()}

    names = pick.sample(sorted(SOLUTIONS), len(SOLUTIONS))
    if pick.random() < 0.6:
        first, second = pick.choice([("section 1", "section 2"), ("Monday", "Friday"), ("a", "b")])
        split = pick.randrange(2, len(names) - 1)
        files = pack(first, group(names[:split])) | pack(second, group(names[split:]))
    else:
        files = group(names)
    if wrapper := pick.choice(["", "export", "submissions"]):
        files = pack(wrapper, files)
    (path,) = write(folder, pack("download", files)).iterdir()
    return path


@cache
def _fingerprints(files):
    return list(fingerprints_of(dict(files)))


def findings(teams, references):
    """Both arguments have the files by name."""
    code, outside = (
        {name: _fingerprints(tuple(files.items())) for name, files in one.items()}
        for one in (teams, references)
    )
    given = set(_fingerprints((("starter.py", solution(0, 0)),)))
    found = compare(code, given, outside.items())
    return found.pairs, sorted(found.matches, key=lambda one: (one.team, one.reference))


@pytest.mark.parametrize("seed", SEEDS)
def test_packing_does_not_change_a_classs_findings(tmp_path, seed):
    result = Result(random_download(seed, tmp_path))
    teams = {name: select(archive).files for name, archive in result.archives.items()}
    assert (teams.keys(), set(result.skipped) - JUNK.keys()) == (SOLUTIONS.keys(), set())
    pairs, _ = findings(teams, {})
    assert pairs == findings(SOLUTIONS, {})[0]
    assert {(one.first, one.second) for one in pairs} == {
        ("bats", "borrowers"),
        ("copiers", "owls"),
    }


@pytest.mark.parametrize("seed", SEEDS)
def test_packing_does_not_change_the_findings_with_references(tmp_path, seed):
    data = pack_solutions(random_download(seed, tmp_path)).data
    stored = SolutionZip(None, partial(io.BytesIO, data))
    names = stored.names()
    references = {names[number]: files for number, files in stored.code()}
    assert (references, stored.left_out()) == (SOLUTIONS, [])
    teams = {"student": {"myTeam.py": disguised_copy(OWN["bats"])}}
    _, matches = findings(teams, references)
    assert matches == findings(teams, SOLUTIONS)[1]
    assert [one.reference for one in matches] == ["bats", "borrowers"]
