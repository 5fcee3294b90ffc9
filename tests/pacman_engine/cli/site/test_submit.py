"""Tests of the `submit` command against the real site, behind a proxy that can misbehave."""

import io
import json
import shlex
import shutil
import zipfile
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone

from pacman_engine.cli.local.new import starter
from pacman_engine.client.packing import pack
from pacman_engine.client.token_format import new_token
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.trial_matches.real_trials import play_trials
from tests.tournament.web.api.clients import token_for
from tournament.domain.agents.models import Agent, Check

LATE_CRASH = """\
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def chooseAction(self, state):
        return 1 / 0 if state.data.timeleft < 1050 else 'Stop'
"""


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """Return the current folder, which contains the starter team."""
    folder = tmp_path / 'mein "Team" é'
    folder.mkdir()
    (folder / "myTeam.py").write_text(starter("classic"))
    monkeypatch.chdir(folder)
    return folder


def accept():
    """Finish all checks without running them."""
    Check.objects.update(state="done")
    Agent.objects.update(state="ready")


@pytest.fixture(autouse=True)
def on_wait(monkeypatch):
    """Return a function that sets what happens whenever the command waits. Nothing sleeps."""

    def replace(action):
        monkeypatch.setattr("pacman_engine.client.submitting.sleep", lambda seconds: action())

    replace(accept)
    return replace


def disturb_uploads(gateway, disturb, times=1):
    remaining = iter(range(times))

    def intercept(exchange):
        if exchange.command != "POST" or next(remaining, None) is None:
            return False
        disturb(exchange)
        return True

    gateway.intercept = intercept


def test_a_working_team_is_accepted_and_a_broken_one_rejected(
    cli, gateway, folder, on_wait, finish_work, runtime_image
):
    on_wait(finish_work)
    done = cli("submit", "--quick", "--note", "First try")
    agent = Agent.objects.get()
    assert (done.code, done.err, agent.state, agent.note) == (0, "", "ready", "First try")
    assert done.out.count("5 of 5") == 1
    assert "\r" not in done.out
    assert gateway.url + agent.get_absolute_url() in done.out

    (folder / "myTeam.py").write_text("def createTeam(*a):\n    print('\\x1b[2Jhi')\n    oops\n")
    for _ in range(2):
        done = cli("submit")
        assert (done.code, Agent.objects.count()) == (1, 2)
        assert "myTeam.py, line 3" in done.out
        assert done.out.index("NameError") < done.out.index("myTeam.py, line 3")


@pytest.mark.usefixtures("short_trials")
def test_the_command_under_a_trial_error_reproduces_it(
    cli, gateway, folder, on_wait, finish_work, runtime_image, settings
):
    settings.WHOLE_MATCHES = True
    on_wait(lambda: (finish_work(), play_trials()))
    (folder / "myTeam.py").write_text(LATE_CRASH)
    submitted, status = cli("submit"), cli("status")
    assert (submitted.code, status.code) == (0, 0)
    assert status.out.startswith("ZeroDivisionError")
    assert cli("status", "--json").json["agent_error"]["line"] == 6
    (line,) = {one for one in (submitted.out + status.out).splitlines() if " debug " in one}
    _, url, team = shlex.split(line[line.index(" debug ") :])

    assert cli("debug", url, team, "--json").json["error_status"] == "repeated"
    assert len(cli("view", url, "--json").json["matches"][0]["logs"]) == 1
    assert cli("verify", url).code == 0
    (folder / "myTeam.py").write_text(LATE_CRASH.replace("1 / 0", "'Stop'"))
    assert cli("debug", url, team, "--json").json["error_status"] == "gone"


@pytest.fixture
def trial(gateway, site_url, folder, cli):
    """Submit the folder, and return the unfinished trial that its check report then contains."""
    assert cli("submit").code == 0
    level = {"beats": 2, "opponents": 8, "next_opponent": None, "text": "beats 2 of 8 so far"}
    trial = {"is_finished": False, "errors": [], "level": level}

    def intercept(exchange):
        if is_check := exchange.path.endswith("/check"):
            exchange.reply(200, json.loads(exchange.ask(site_url)[1]) | {"trial": trial})
        return is_check

    gateway.intercept = intercept
    return trial


def test_the_verdict_is_printed_before_the_wait_for_the_level(cli, trial, on_wait, capsys):
    def finish():
        assert Agent.objects.get().get_absolute_url() in capsys.readouterr().out
        trial["is_finished"], trial["level"]["text"] = True, "beats 5 of 8"

    on_wait(finish)
    assert "v1 beats 5 of 8" in cli("submit").out


def test_a_wait_for_the_level_that_ends_early_is_still_a_success(
    cli, gateway, trial, on_wait, monkeypatch
):
    def interrupt():
        raise KeyboardInterrupt

    def disconnect():
        gateway.intercept = lambda exchange: True

    clock = []
    monkeypatch.setattr("pacman_engine.client.submitting.monotonic", lambda: sum(clock))
    for action in (lambda: clock.append(60), interrupt, disconnect):
        on_wait(action)
        done = cli("submit")
        assert (done.code, trial["level"]["text"] in done.out) == (0, True)
    assert sum(clock) == 120


def test_there_is_no_wait_on_request_or_on_a_site_without_levels(cli, trial, on_wait):
    on_wait(pytest.fail)
    assert (cli("submit", "--quick").code, cli("submit", "--timeout", 0).code) == (0, 0)
    del trial["level"]
    assert cli("submit").code == 0


def test_a_folder_is_packed_as_the_page_packs_it(cli, gateway, folder, eve, eves_team, client_of):
    files = {
        "other.py": b"def createTeam(a, b, c): pass\r\n",
        "data/weights.json": b"{}",
        "report.pdf": b"%PDF",
        ".env": b"SECRET=1",
        ".git/config": b"",
        ".venv/lib/site.py": b"",
        "__pycache__/myTeam.pyc": b"",
    }
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    dropped = io.BytesIO()
    with zipfile.ZipFile(dropped, "w") as archive:
        for name in ("myTeam.py", *files):
            archive.write(folder / name, f"team/{name}")
    file = SimpleUploadedFile("team.zip", dropped.getvalue())
    client_of(eve).post(reverse("agents:upload"), {"file": file, "consent": 1, "main": "other.py"})

    done = cli("submit", "--json", folder, "--main", "other.py", "--note", "long\n" * 50)
    assert (done.code, done.json["result"], done.json["is_repeat"]) == (0, "accepted", False)
    assert done.json["submission"]["sha256"] == eves_team.agents.get().sha256

    (folder.parent / "team.zip").write_bytes(dropped.getvalue())
    done = cli("submit", "../team.zip", "--main", "other.py", "--json", "-")
    assert (done.code, done.json["is_repeat"], Agent.objects.count()) == (0, True, 2)


@pytest.mark.parametrize("team", [".", "../team.zip"])
def test_ignored_files_are_not_sent_and_the_others_are_listed(cli, gateway, folder, team):
    (folder / ".gitignore").write_text("secrets.json\n")
    (folder / "secrets.json").write_text("private")
    (folder / "weights.json").write_text("{}")
    shutil.make_archive("../team", "zip", folder)

    planned = cli("submit", team, "--dry-run", "--json", "-")
    assert (planned.code, planned.json["files"]) == (0, ["myTeam.py", "weights.json"])
    assert not Agent.objects.exists()

    done = cli("submit", team)
    assert (done.code, Agent.objects.get().sha256) == (0, planned.json["sha256"])
    assert "weights.json" in done.out
    assert b"secrets.json" not in pack(team, "").upload(max_bytes=10**6)[1]


def test_nothing_is_sent_for_a_team_that_cannot_be_submitted(cli, gateway, folder, settings):
    def error(*arguments):
        done = cli("submit", *arguments, "--json")
        assert (done.code, done.json["result"]) == (2, "not_sent")
        return done.error

    assert error("baseline") == "team-not-found"
    (folder / "empty").mkdir()
    assert error("empty") == "invalid-archive"
    settings.UPLOAD_MAX_BYTES = 1_000
    assert error() == "too-large"
    (folder / "token.txt").write_text(new_token(gateway.url), encoding="utf-16")
    assert error() == "token-in-files"
    assert not [one for one in gateway.requests if one.command == "POST"]


def test_the_sites_refusals_mean_not_sent(cli, gateway, folder, bob, vic, monkeypatch, settings):
    settings.UPLOADS_PER_HOUR = 1
    assert cli("submit").code == 0
    (folder / "more.py").write_text("")
    for token, code in {
        token_for(bob): "quota-reached",
        token_for(bob, "read"): "missing-scope",
        token_for(vic): "no-team",
        "": "not-logged-in",
    }.items():
        monkeypatch.setenv("PACMAN_TOKEN", token)
        done = cli("submit", "--json")
        assert (done.code, done.error) == (2, code)
    assert Agent.objects.count() == 1


@pytest.mark.parametrize("fault", ["cut off", "no response", "bad gateway", "rate limit"])
def test_a_disturbed_upload_is_retried_and_stored_once(
    cli, gateway, site_url, folder, on_wait, fault
):
    def disturb(exchange):
        if fault == "rate limit":
            exchange.read_body()
            exchange.reply(429, Retry_After=3)
        else:
            exchange.ask(site_url, share=0.5 if fault == "cut off" else 1)
        if fault == "bad gateway":
            exchange.reply(502)

    disturb_uploads(gateway, disturb)
    done = cli("submit", "--json")
    assert (done.code, done.json["is_repeat"], Agent.objects.count()) == (0, False, 1)
    first, second = (r.headers["Idempotency-Key"] for r in gateway.requests if r.command == "POST")
    assert first == second is not None


def test_an_upload_that_is_never_confirmed_is_not_reported_as_not_sent(
    cli, gateway, site_url, folder
):
    disturb_uploads(gateway, lambda exchange: exchange.ask(site_url), times=6)
    done = cli("submit", "--json")
    assert (done.code, done.json["result"]) == (3, "unknown")
    assert (cli("submit").code, Agent.objects.count()) == (0, 1)


@pytest.mark.parametrize(
    ("fault", "exit_code"),
    [("connection-lost", 3), ("check-failed", 3), ("check-timeout", 3), ("interrupted", 130)],
)
def test_after_an_unknown_result_the_command_can_be_repeated(
    cli, gateway, folder, on_wait, fault, exit_code
):
    def disturb():
        if fault == "interrupted":
            raise KeyboardInterrupt
        if fault == "check-failed":
            Check.objects.update(state="failed")
        else:
            gateway.intercept = lambda exchange: True

    on_wait(disturb)
    done = cli("submit", "--json", "--timeout", 0 if fault == "check-timeout" else 600)
    assert (done.code, done.json["result"], done.error) == (exit_code, "unknown", fault)
    assert done.json["submission"]["url"] in done.err
    gateway.intercept = lambda exchange: False
    on_wait(accept)
    assert (cli("submit").code, Agent.objects.count()) == (0, 1)


def test_new_code_waits_for_the_previous_check(cli, gateway, folder):
    assert cli("submit", "--timeout", 0).code == 3
    (folder / "more.py").write_text("")
    assert (cli("submit", "--timeout", 0).code, Agent.objects.count()) == (2, 1)
    assert (cli("submit").code, Agent.objects.count()) == (0, 2)


def test_a_late_submission_names_the_missed_and_the_next_tournament(cli, gateway, folder):
    for name, hours in (("Week 1", -1), ("Week 2", 100)):
        make_tournament(name, submissions_close_at=timezone.now() + timedelta(hours=hours))
    done = cli("submit", "--json", "../result.json")
    (line,) = [line for line in done.out.splitlines() if "Week" in line]
    assert (done.code, "Week 1" in line, "Week 2" in line) == (0, True, True)
    assert json.loads((folder.parent / "result.json").read_text())["submission"]["missed_deadlines"]


def test_a_site_of_another_version_names_the_package_to_install(cli, gateway, site_url, folder):
    package = f"{gateway.url}/kit/pacman_tournament-9.0-py3-none-any.whl"
    changes = {"/api/v1/": {"version": "9.0", "engine_version": "9", "package_url": package}}

    def intercept(exchange):
        if exchange.path in changes:
            exchange.reply(200, json.loads(exchange.ask(site_url)[1]) | changes[exchange.path])
        elif exchange.path.endswith("my-team") and Agent.objects.exists():
            exchange.reply(200, {"renamed": 1})
        else:
            return False
        return True

    gateway.intercept = intercept
    for exit_code in (0, 2):
        done = cli("submit")
        assert (done.code, done.err.count(package), done.err.count("\n")) == (exit_code, 1, 1)
