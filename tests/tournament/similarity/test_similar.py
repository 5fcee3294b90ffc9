"""Copies are found in disguise, and what everybody has is not."""

from __future__ import annotations

import ast
import io
import zipfile
from pathlib import Path

import pytest

from pacman_engine import distances, mazes
from pacman_engine.cli.new import starter
from tests.tournament.agents.uploads import uploaded
from tests.tournament.rosters.importing import text_of
from tests.tournament.season import enter, make_tournament
from tournament.agents.models import Agent
from tournament.similarity.passages import compare, prints_of

# Any two programs that have nothing to do with each other.
OWN, OTHER = (Path(module.__file__).read_text("utf-8") for module in (mazes, distances))
PAGE = "/tournaments/spring-cup/similar/"


def disguised(source):
    """With other names, another layout, no comments, and in the opposite order."""
    tree = ast.parse(source)
    for node in ast.walk(tree):
        for field in ("id", "arg", "attr"):
            if getattr(node, field, None):
                setattr(node, field, f"my_{getattr(node, field)}")
    tree.body.reverse()
    return ast.unparse(tree)


@pytest.fixture
def staff(make_team, ada, client_of):
    sources = {"Authors": OWN, "Copiers": disguised(OWN), "Honest": OTHER, "Idle": "", "Lazy": ""}
    teams = [make_team(name) for name in sources]
    for team in teams:
        uploaded(team, ada, f"{sources[team.name]}\n{starter('classic')}".encode())
    enter(make_tournament(state="running"), teams)
    return client_of(ada)


def test_a_disguised_copy_is_listed_until_its_source_is_published(staff):
    ((pair, first, second),) = staff.get(PAGE).context["page"]
    assert (first.team.name, second.team.name, pair.share > 0.5) == ("Authors", "Copiers", True)
    page = text_of(staff.get(f"{PAGE}1-2/"))
    assert "my_" in page
    assert "chooseAction" not in page
    Agent.objects.filter(team__name="Authors").update(published=True)
    assert "No two teams share" in text_of(staff.get(PAGE))


def test_the_archive_has_a_folder_for_each_team_and_what_was_given(staff):
    archive = zipfile.ZipFile(
        io.BytesIO(staff.get("/tournaments/spring-cup/sources.zip").getvalue())
    )
    assert archive.read("submissions/honest/myTeam.py").decode().startswith(OTHER)
    assert sum(name.startswith("submissions/") for name in archive.namelist()) == 5
    assert archive.read("base/starters/classic.py").decode() == starter("classic")


def test_what_many_have_and_tables_of_numbers_are_usual():
    prints = prints_of({"a.py": OWN})
    assert [len(compare(dict.fromkeys(range(n), prints), set())[0]) for n in (5, 6)] == [10, 0]
    assert prints_of({"a.py": repr([[n, -n] for n in range(500)])}) == {}
