"""Tests that the similarity check finds disguised copies and groups code that many teams share."""

from __future__ import annotations

import ast
import csv
import io
import random
import zipfile
from importlib import import_module
from pathlib import Path

import pytest
from django.apps import apps
from django.urls import reverse
from django.utils import timezone

from pacman_engine import distances
from pacman_engine.cli.local.new import starter
from pacman_engine.layouts import mazes
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from tests.tournament.classroom.rosters.import_helpers import text_of
from tests.tournament.factories import add_agent, enter_teams, make_tournament
from tests.tournament.pipeline.submissions.upload_factories import SOURCE, upload_agent, zipped
from tournament.classroom.similarity.code_selection import MAX_CHARACTERS, select
from tournament.classroom.similarity.fingerprints import compare, fingerprints_of
from tournament.classroom.similarity.groups import groups_of
from tournament.classroom.similarity.library_code import library_digests, without_library_files
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.publishing import publish
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.pipeline.games import change_game
from tournament.pipeline.submissions.uploads import upload

# Two unrelated programs.
OWN, OTHER = (Path(module.__file__).read_text("utf-8") for module in (mazes, distances))
PAGE = "/tournaments/spring-cup/similar/"


def disguised(source):
    """Return `source` with renamed identifiers, new formatting, no comments and its top-level
    statements reversed.
    """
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
        upload_agent(team, ada, f"{sources[team.name]}\n{starter('classic')}".encode())
    enter_teams(make_tournament(state="running"), teams)
    return client_of(ada)


def test_a_disguised_copy_stays_listed_when_its_source_is_published(staff):
    ((pair, first, second, _),) = staff.get(PAGE).context["page"]
    assert (first.team.name, second.team.name, pair.share > 0.5) == ("Authors", "Copiers", True)
    page = text_of(staff.get(f"{PAGE}1-2/"))
    assert "my_" in page
    assert "chooseAction" not in page
    publish(agents=[first.agent_id])
    assert [one[0] for one in staff.get(PAGE).context["page"]] == [pair]
    assert "my_" in text_of(staff.get(f"{PAGE}1-2/"))


@pytest.mark.parametrize("is_earlier", [True, False])
def test_published_code_is_ignored_only_in_later_uploads(staff, make_team, ada, is_earlier):
    source = upload_agent(make_team("Seniors"), ada, f"{OWN}\n{starter('classic')}".encode())
    publish(agents=[source.pk])
    if is_earlier:
        Agent.objects.exclude(pk=source.pk).update(uploaded_at=timezone.now())
        publish(agents=[source.pk], published=False)
        publish(agents=[source.pk])
    assert ("No similar code" in text_of(staff.get(PAGE))) == is_earlier
    assert ("base/seniors-v1/myTeam.py" in sources_zip(staff).namelist()) == is_earlier


def test_uploading_a_copy_again_after_the_publication_clears_nothing(staff):
    ((_, first, second, _),) = staff.get(PAGE).context["page"]
    publish(agents=[first.agent_id])
    again = add_agent(second.team, sha256=second.agent.sha256)
    first.tournament.entries.filter(pk=second.pk).update(agent=again)
    assert len(staff.get(PAGE).context["page"]) == 1


def test_the_upgrade_dates_a_publication_after_the_submissions_of_its_tournament(staff):
    Agent.objects.filter(team__name="Authors").update(published=True)
    Tournament.objects.update(started_at=timezone.now())
    migration = import_module("tournament.domain.agents.migrations.0022_agent_published_at")
    migration.date_publications(apps, None)
    assert Agent.objects.exclude(published_at=None).count() == 1
    assert len(staff.get(PAGE).context["page"]) == 1


def sources_zip(staff):
    return zipfile.ZipFile(io.BytesIO(staff.get("/tournaments/spring-cup/sources.zip").getvalue()))


def test_folders_and_downloads_spell_the_current_name_of_their_team(staff):
    names = {"Authors": "Honest", "Honest": "猫头鹰", "Idle": "a/b", "Lazy": "A B", "Copiers": "🦉"}
    for slug, name in names.items():
        Team.objects.filter(slug=slug.lower()).update(name=name)
    archive = sources_zip(staff)
    listed = csv.DictReader(io.StringIO(archive.read("teams.csv").decode("utf-8-sig")))
    folders = {row["team"]: row["folder"] for row in listed}
    assert len(set(folders.values())) == 5
    for name, source in (("Honest", OWN), ("猫头鹰", OTHER)):
        assert folders[name].startswith(name.lower())
        assert archive.read(f"submissions/{folders[name]}/myTeam.py").decode().startswith(source)
    download = staff.get(reverse("agents:source", args=[Agent.objects.get(team__name="Honest").pk]))
    assert "honest" in download["Content-Disposition"]


def test_the_archive_has_a_folder_for_each_team_and_the_starter_code(staff):
    archive = sources_zip(staff)
    assert archive.read("submissions/honest/myTeam.py").decode().startswith(OTHER)
    assert sum(name.startswith("submissions/") for name in archive.namelist()) == 5
    assert archive.read("base/starters/classic.py").decode() == starter("classic")


def test_tables_of_numbers_are_ignored():
    assert fingerprints_of({"a.py": repr([[n, -n] for n in range(500)])}) == {}


def test_fingerprints_keep_the_values_that_courses_have_stored():
    source = "def f(a, b):\n    return [x * 2 for x in a if x > b] or {b: (a, -1)}\n"
    assert sorted(fingerprints_of({"a.py": source})) == [4587146990149192752, 6511529069859974163]


def groups_in(teams):
    return [set(one.teams) for one in groups_of(compare(teams, set()).widespread)]


@pytest.mark.parametrize(
    ("copies", "size", "pairs"),
    [(3, 3, 3), (4, 7, 0), (4, 8, 6), (5, 9, 0), (5, 10, 10), (6, 30, 0), (200, 200, 0)],
)
def test_copies_are_listed_as_pairs_or_as_one_group(copies, size, pairs):
    teams = {team: range(300 * (team < copies)) for team in range(size)}
    assert len(compare(teams, set()).pairs) == pairs
    assert groups_in(teams) == ([] if pairs else [set(range(copies))])


@pytest.mark.parametrize("kept", [0.97, 0.6])
def test_edited_copies_form_one_group(kept):
    pick = random.Random(1)
    teams = {team: [n for n in range(300) if pick.random() < kept] for team in range(30)}
    assert groups_in(teams) == [set(teams)]


def test_a_shared_solution_is_not_grouped_with_the_starter_code():
    teams = {team: range(350 if team < 6 else 200) for team in range(7)}
    assert groups_in(teams) == [set(range(7)), set(range(6))]


def test_staff_mark_a_group_as_starter_code_for_the_course(make_team, ada, client_of):
    teams, staff = [make_team(f"Copy {n}") for n in range(6)], client_of(ada)
    for team in teams:
        upload_agent(team, ada, f"{OTHER}\n{starter('classic')}".encode())
    for name in ("Spring cup", "Autumn cup"):
        enter_teams(make_tournament(name=name, state="running"), teams)
    other_page = "/tournaments/autumn-cup/similar/"
    page = staff.get(PAGE)
    assert all(team.name in text_of(page) for team in teams)
    url = f"{PAGE}groups/{page.context['groups'][0][0].key}/"
    assert "def " in text_of(staff.get(url))
    staff.post(f"{url}mark/")
    for page in map(staff.get, (PAGE, other_page)):
        assert (page.context["groups"], list(page.context["page"])) == ([], [])
        assert "unmark/" in page.text
    staff.post(f"{url}unmark/")
    assert len(staff.get(other_page).context["groups"]) == 1


def listed(staff):
    return {(a.team.name, b.team.name) for _, a, b, _ in staff.get(PAGE).context["page"]}


def enter_late(team, user, files):
    data = zipped({name: text.encode() for name, text in files.items()})
    agent = upload(team=team, user=user, filename="team.zip", data=data)
    Entry.objects.create(tournament=Tournament.objects.get(), team=team, agent=agent, number=6)


def test_a_late_copy_is_listed_at_once_even_beside_the_framework(staff, make_team, ada):
    assert listed(staff) == {("Authors", "Copiers")}
    framework = {f"{name}.py": "x = 1\n" * 1000 for name in ("game", "capture", "util")}
    unused = {f"old/agent{number}.py": "x = 1\n" * 500 for number in range(70)}
    main = f"{OTHER}\nimport game, util\n{SOURCE.decode()}"
    enter_late(make_team("Late"), ada, {"myTeam.py": main, **framework, **unused})
    assert ("Honest", "Late") in listed(staff)
    assert staff.get(PAGE).context["cut"] == []


def test_files_truncated_by_the_size_limit_are_listed(staff, make_team, ada):
    table = "".join(f"# {number}\n" for number in range(MAX_CHARACTERS // 5))
    main = f"{OTHER}\nimport weights\n{SOURCE.decode()}"
    enter_late(make_team("Late"), ada, {"myTeam.py": main, "weights.py": table})
    assert ("Honest", "Late") in listed(staff)
    assert "weights.py" in text_of(staff.get(PAGE))
    assert "weights.py" in text_of(staff.get(f"{PAGE}3-6/"))


def selected(files, main="myTeam.py"):
    return select(TeamArchive({name: text.encode() for name, text in files.items()}, main)).files


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("import plans", {"plans.py", "lib/__init__.py", "lib/paths.py"}),
        ("from lib import (a,  # b\n    paths as p)", {"lib/__init__.py", "lib/paths.py"}),
        ("sys.path.append('lib'); import paths", {"lib/paths.py"}),
        ("from .lib.paths import x", {"lib/__init__.py", "lib/paths.py"}),
        ("importlib.import_module('spare')", {"spare.py"}),
        ("import game, capture, pacman\nfrom pacai.core import grid", set()),
        ('"""\nimport spare\n"""  # import plans', set()),
    ],
)  # fmt: skip
def test_the_main_file_and_what_it_imports_are_compared(source, expected):
    files = dict.fromkeys(("lib/__init__.py", "lib/paths.py", "spare.py"), "x = 1")
    files |= dict.fromkeys(("game.py", "capture.py", "pacman.py", "pacai/core/grid.py"), "y = 1")
    files |= {"plans.py": "import lib.paths", "myTeam.py": source}
    assert selected(files).keys() == {"myTeam.py", *expected}


def test_own_code_in_a_file_named_like_a_framework_module_is_compared():
    util = "class Stack: pass\ndef step(): pass\ndef route():\n    step()\ndef spare(): pass"
    main = "import util, pacman\nutil.route(util.Stack())"
    found = selected({"myTeam.py": main, "util.py": util, "pacman.py": "class Mine: pass"})
    assert found["util.py"] == "\ndef step(): pass\ndef route():\n    step()"
    assert "pacman.py" in found
    assert selected({"baselineTeam.py": util}, "baselineTeam.py") == {"baselineTeam.py": util}


def test_copies_of_current_and_earlier_libraries_are_ignored(staff, course):
    assert len(staff.get(PAGE).context["page"]) == 1
    for text in (OWN, OTHER):
        change_game(course, None, library=Library({"plans.py": text.encode()}))
    assert len(staff.get(PAGE).context["page"]) == 0

    files = {"myTeam.py": b"import copied, own", "copied.py": OWN.encode(), "own.py": b"X = 1"}
    kept = without_library_files(TeamArchive(files, "myTeam.py"), library_digests(course.pk))
    assert sorted(kept.files) == ["myTeam.py", "own.py"]


def test_the_starter_without_annotations_is_not_shared_code(make_team, ada, client_of):
    earlier = (Path(__file__).parents[3] / "data" / "unannotated_starter.txt").read_text()
    teams = [make_team(name) for name in ("One", "Two")]
    for team in teams:
        upload_agent(team, ada, f"# {team.name}\n{earlier}".encode())
    enter_teams(make_tournament(state="running"), teams)
    assert listed(client_of(ada)) == set()
