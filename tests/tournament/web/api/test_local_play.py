"""Tests for local play with a course's settings, and for opening the site's matches locally."""

import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from pacman_engine.cli.local import compare, course_defaults
from pacman_engine.client import transport
from pacman_engine.client.course_settings import forget_course_settings, save_course_settings
from pacman_engine.client.errors import ClientError, NetworkError
from pacman_engine.client.login import config_folder, remove_login
from pacman_engine.client.site_match import MatchReference, parse_reference
from pacman_engine.layout import Layout
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pymw_bridge.interpreter.images import ImageStore
from tests.pacman_engine.cli.cli_runner import run
from tests.tournament.factories import finish_job, make_tournament
from tests.tournament.pipeline.real_tournament import run_master, started_tournament
from tests.tournament.web.api.clients import API, api_client
from tournament.core.files import store
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.layouts.services import add_layout, retire
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.pipeline.games import change_game

ARENA = "%%%%%%%%%%%%\n%1 ... ...2%\n%3 ... ...4%\n%%%%%%%%%%%%"
PLAY = ("play", "--red", "greedy", "--blue", "greedy", "--sandbox", "none", "--replay", "m.json")
TALKER = """
from captureAgents import CaptureAgent

def createTeam(first, second, isRed):
    return [Talker(first), Talker(second)]

class Talker(CaptureAgent):
    def chooseAction(self, state):
        print("my secret plan")
        self.debugDraw([(1, 1)], [1, 0, 0])
        return state.getLegalActions(self.index)[0]
"""


def change(rules="classic", length=20, layouts=()):
    change_game(FIRST, None, rules=rules, length=length, limits={"move": 2.5}, layouts=layouts)


@pytest.fixture
def arena(db, tmp_path, monkeypatch):
    """Give the course its own layout, rules, length and limits, and work in an empty folder."""
    monkeypatch.chdir(tmp_path)
    change()
    return add_layout(name="Café arena", layout=Layout.parse(ARENA), actor=None, course=FIRST)


@pytest.fixture
def login(log_in, arena, bob):
    found = log_in(bob)
    save_course_settings(found.connect(), found.course)
    return found


@pytest.fixture
def requests(monkeypatch):
    """Record the headers of the client's requests."""
    sent, send = [], transport.send

    def record(method, url, headers, *arguments, **options):
        sent.append(headers)
        return send(method, url, headers, *arguments, **options)

    monkeypatch.setattr(transport, "send", record)
    return sent


def change_saved(**changes):
    (path,) = (config_folder() / "courses").iterdir()
    document = json.loads(path.read_text())
    document["settings"] |= changes
    path.write_text(json.dumps(document))


def conditions(*arguments):
    assert run(*PLAY, *arguments) == 0
    replay = json.loads(Path("m.json").read_text())
    return replay["rules"], replay["length"], replay["evidence"]["limits"]["move"]


def test_the_settings_reveal_no_retired_layout_and_no_draft_s_limits(arena, bob, ada, anonymous):
    old = add_layout(
        name="Old", layout=Layout.parse(ARENA.replace(".2", " 2")), actor=None, course=FIRST
    )
    retire(old)
    make_tournament("Secret", layouts=["Old", "meadow", arena.name], length=77)
    url = f"{API}/courses/{Course.objects.get().slug}/play-settings"
    student, visitor, staff = (
        one.get(url) for one in (api_client(bob), anonymous, api_client(ada))
    )
    found = student.json()
    assert (found["rules"], found["length"], found["limits"]["move"]) == ("classic", 20, 2.5)
    assert (found["layouts"][0]["name"], found["layouts"][0]["text"]) == (arena.name, ARENA)
    assert (
        found["check_layouts"] == found["game_layouts"] == [one["name"] for one in found["layouts"]]
    )
    assert "Old" not in student.text + visitor.text
    assert [one["name"] for one in staff.json()["layouts"] if one["is_retired"]] == ["Old"]


def test_play_uses_the_saved_settings_offline_unless_told_otherwise(login, requests, capsys):
    for name in ("Café arena", "cafe\u0301 ARENA.lay"):
        assert conditions("--layout", name) == ("classic", 20, 2.5)
        assert len(capsys.readouterr().err.splitlines()) == 1
    assert conditions("--length", "8", "--rules", "modern", "--default-limits") == ("modern", 8, 3)
    assert run("layouts") == 0
    assert "Café arena" in capsys.readouterr().out
    assert conditions("--no-course", "--length", "8") == ("modern", 8, 3)
    assert capsys.readouterr().err == ""
    assert run(*PLAY, "--layout", "unknown") == 2
    assert "Café arena" in capsys.readouterr().err
    assert requests == []


def test_missing_settings_are_fetched_or_the_command_fails(login, monkeypatch, capsys):
    remove_login()
    assert conditions("--length", "8") == ("modern", 8, 3)
    monkeypatch.setenv("PACMAN_SITE", login.site_url)
    monkeypatch.setenv("PACMAN_TOKEN", login.token)
    change_saved(length="damaged")
    assert conditions() == ("classic", 20, 2.5)

    def offline(*arguments, **options):
        raise NetworkError("Offline.", "unreachable")

    monkeypatch.setattr(transport, "send", offline)
    assert conditions() == ("classic", 20, 2.5)
    forget_course_settings()
    assert run(*PLAY) == 2
    assert "--no-course" in capsys.readouterr().err


def test_a_layout_name_is_never_a_path_or_an_escape_sequence(login, capsys):
    name = "../../evil\x1b[2J"
    CourseLayout.objects.update(name=name)
    save_course_settings(login.connect(), login.course)
    assert run("layouts") == 0
    assert "../../evil\\x1b" in capsys.readouterr().out
    assert len(list(config_folder().rglob("*.*"))) == 2


def test_an_image_that_does_not_fit_or_arrive_stops_the_command(
    login, settings, tmp_path, monkeypatch, capsys
):
    settings.IMAGES = tmp_path / "site"
    damaged = ImageStore(settings.IMAGES).keep(b"\0asm image")
    damaged.path.write_bytes(b"\0asm other")
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path / "local"))
    for change, advice in (
        ({"image": {"sha256": damaged.sha256}}, "SHA-256"),
        ({"image": {"sha256": hashlib.sha256().hexdigest()}}, "status"),
        ({"wasmtime": "99.0.0"}, "pip install"),
        ({"engine_version": "99"}, "pip install"),
    ):
        change_saved(**change)
        assert run("play", "--red", "greedy", "--blue", "greedy") == 2
        assert advice in capsys.readouterr().err
    assert not (tmp_path / "local").exists()


def test_only_a_team_that_may_use_numpy_gets_the_site_s_numpy_image(login, monkeypatch):
    asked = []

    def site_image(site_url, sha256):
        asked.append(sha256[0])
        raise ClientError("Offline.")

    monkeypatch.setattr(course_defaults, "site_image", site_image)
    change_saved(image={"sha256": "a" * 64}, numpy_image={"sha256": "b" * 64})
    Path("mine.py").write_text(f"import numpy\n{TALKER}")
    assert [run("check", team) for team in ("greedy", "mine.py")] == [2, 2]
    assert asked == ["a", "b"]


@pytest.mark.parametrize(
    ("text", "site", "path"),
    [
        ("123", None, "/matches/123"),
        (" #0123 ", None, "/matches/123"),
        ("https://a.edu/matches/7", "https://a.edu", "/matches/7"),
        ("<HTTPS://A.edu/courses/ai-1/matches/7/?x=1#move=5>", "https://a.edu", "/matches/7"),
        ("a.edu/matches/7/debug/red/", "https://a.edu", "/matches/7"),
        ("localhost:81/courses/ai/practice/3/2/", "http://localhost:81", "/practice/3/matches/2"),
        ("https://a.edu/api/v1/practice/3/matches/2", "https://a.edu", "/practice/3/matches/2"),
    ],
)
def test_a_match_is_named_by_its_id_or_url(text, site, path):
    assert parse_reference(text) == MatchReference(site, path)


def test_file_names_and_other_pages_are_not_matches():
    for text in ("12.json", "matches/12", "old.v2/game.json", "9" * 5_000, ""):
        assert parse_reference(text) is None
    for path in ("", "jobs/5/", "practice/5/", "agents/5/"):
        with pytest.raises(ClientError):
            parse_reference(f"https://a.edu/{path}")


def test_a_match_that_cannot_be_opened_gets_one_message(login, tournament, capsys):
    job = tournament.jobs.first()
    finish_job(job)
    key, messages = str(job.matches.first().pk), set()

    def fails(text):
        assert run("view", "--json", "-", text) == 2
        printed = capsys.readouterr()
        (line,) = printed.err.splitlines()
        assert json.loads(printed.out)["error"]["message"] in line
        messages.add(line)

    fails("999999")
    Job.objects.update(pruned_after_days=30)
    fails(key)
    Tournament.objects.update(shown_until=Tournament.objects.earliest("started_at").started_at)
    fails(key)
    remove_login()
    fails(key)
    assert len(messages) == 4


def test_view_and_debug_open_a_tournament_match(login, rivals, requests, monkeypatch, capsys):
    Path("mine.py").write_text(TALKER)
    rivals[0].agents.update(sha256=store.put(find_team("mine.py").to_zip()))
    theirs = TeamArchive({"mine.py": TALKER.replace("my secret", "their").encode()}, "mine.py")
    rivals[1].agents.update(sha256=store.put(theirs.to_zip()))
    started_tournament(rivals)
    run_master(workers=1)
    match = Match.objects.first()
    side = "red" if match.red.team == rivals[0] else "blue"
    key, url = str(match.pk), f"{login.site_url}{match.get_absolute_url()}#move=3"

    def document(*arguments):
        capsys.readouterr()
        assert run(*arguments, "--json") == 0
        return json.loads(capsys.readouterr().out)

    (shown,) = document("view", f"#{key}", "--output", "m.html")["matches"]
    assert (shown["digest"], list(shown["logs"])) == (match.digest, [side])
    page = Path("m.html").read_text()
    assert ["my secret plan" in page, '"coloured"' in page, "their plan" in page] == [1, 1, 0]
    Path("mine.py").write_text(f"{TALKER}# edited")
    found = document("debug", url, "mine.py")
    assert (found["side"], found["divergence"]) == (side, None)
    assert (found["played"]["digest"], found["image"]) == (match.digest, match.job.image)
    assert run("verify", key) == 0
    Path(key).write_text(json.dumps({**shown["replay"], "red": "From a file"}))
    assert document("view", key)["matches"][0]["red"] == "From a file"
    monkeypatch.setenv("PACMAN_SITE", "http://localhost:1")
    monkeypatch.setenv("PACMAN_TOKEN", login.token)
    requests.clear()
    assert document("view", url)["matches"][0]["logs"] == {}
    assert {"Authorization" in headers for headers in requests} == {False}


def test_a_local_match_equals_the_server_s(login, rivals, runtime_image, arena, tmp_path):
    images = tmp_path / "images"
    (images / "compiled").mkdir(mode=0o700, parents=True)
    for code in runtime_image.path.parent.glob(f"compiled/{runtime_image.sha256[:32]}-*.code"):
        shutil.copy(code, images / "compiled")  # saves the time to compile the image again

    def command(*arguments):
        root = str(Path(__file__).parents[4])
        return subprocess.run(
            [sys.executable, "-m", "pacman_engine", *arguments],
            env={**os.environ, "IMAGES_DIR": str(images), "PYTHONPATH": root},
            capture_output=True,
            text=True,
            check=True,
        ).stdout

    rivals[0].agents.update(sha256=store.put(find_team("tactician").to_zip()))
    connection, body = login.connect(), {"opponent": "baseline", "layouts": [arena.name]}
    sent = json.dumps(body).encode(), {"Content-Type": "application/json"}
    created = connection.request("POST", f"/courses/{login.course}/practice", *sent)
    key = json.loads(created.body)["id"]
    run_master(workers=1)
    match = next(
        one for one in connection.get(f"/practice/{key}")["matches"] if one["side"] == "red"
    )
    (shown,) = json.loads(command("view", match["url"], "--json"))["matches"]
    assert list(shown["logs"]) == ["red"]
    teams = ("--red", "tactician", "--blue", "baseline")
    played = json.loads(
        command("play", *teams, "--layout", arena.name, "--seed", shown["seed"], "--json", "-")
    )
    evidence = shown["replay"]["evidence"]
    assert (played["digest"], played["fuel"]) == (shown["digest"], evidence["fuel"])
    assert played["evidence_digest"] == evidence["evidence_digest"]
    assert [path.stem for path in images.glob("*.wasm")] == [runtime_image.sha256]


@pytest.mark.usefixtures("bobs_team")
def test_check_uses_the_site_s_layouts_and_its_command_repeats_the_trial(login, arena, capsys):
    change("full-sight", 400, [arena.name])
    save_course_settings(login.connect(), login.course)
    late = TALKER.replace('print("my secret plan")', "assert state.data.timeleft > 100")
    Path("mine.py").write_text(late)
    assert run("check", "mine.py", "--sandbox", "none", "--json", "report.json") == 0
    report = json.loads(Path("report.json").read_text())
    assert report["board"] == arena.name
    line = next(one for one in capsys.readouterr().out.splitlines() if " play --red" in one)
    arguments = [one for one in shlex.split(line[line.index("play --red") :]) if one != "--watch"]
    assert run(*arguments, "--json", "again.json") == 0
    again = json.loads(Path("again.json").read_text())
    forfeit = next(one for one in report["trial"]["matches"] if one["fault"])
    assert (again["end"], again["moves"]) == ("fault", forfeit["moves"])
    assert (again["rules"], again["length"]) == ("full-sight", 400)


def test_many_matches_use_the_course_s_settings(runtime_image, login, capsys):
    teams = ("--red", "greedy", "--blue", "wanderer", "--layout", "Café arena", "--length", "12")
    assert run("play", *teams, "--games", "2", "--cores", "1", "--json", "games.json") == 0
    found = json.loads(Path("games.json").read_text())
    assert (found["rules"], found["games"], found["errors"]) == ("classic", 2, 0)
    assert [layout["name"] for layout in found["layouts"]] == ["Café arena"]


def test_compare_plays_with_the_course_s_settings(runtime_image, login, monkeypatch, capsys):
    played, games, play = [], [], compare.play_in_parallel

    def record(requests, *arguments):
        games.append(arguments[0].game)
        return play((played.append(one.match) or one for one in requests), *arguments)

    monkeypatch.setattr(compare, "play_in_parallel", record)
    options = ("--against", "greedy", "--matches", "2", "--cores", "1", "--length", "12")
    assert run("compare", "greedy", "crasher", "--layout", "Café arena,meadow", *options) == 0
    assert {(one.rules.name, one.length, one.limits.move) for one in games} == {
        ("classic", 12, 2.5)
    }
    assert ARENA in {one["layout"] for one in played}
