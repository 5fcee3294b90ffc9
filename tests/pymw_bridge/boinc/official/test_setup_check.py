"""Tests for `python -m pymw_bridge.boinc check`, which reports errors in a project's setup."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.__main__ import main
from pymw_bridge.boinc.official import setup_check as checkup
from pymw_bridge.boinc.official.setup_check import explain_delay
from tests.pymw_bridge.boinc.interface.conftest import wait_until
from tests.pymw_bridge.boinc.official.fake_server import KEY
from tests.pymw_bridge.boinc.official.hosts import VolunteerLoop, an_interface, play_all
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT


@pytest.fixture
def check(url, capsys, monkeypatch):
    """Provide `check(*args)`, which runs the command and returns its exit code and output."""
    monkeypatch.setenv("PYMW_OFFICIAL_KEY", KEY)

    def run(*words, where=url):
        code = main(["check", where, *words])
        printed = capsys.readouterr()
        return code, printed.out + printed.err

    return run


def test_a_correctly_configured_project_passes(check, url):
    code, output = check()
    verdict, next_step = output.splitlines()
    assert code == 0
    assert verdict == f"{url} accepts tasks for the app pymw."
    assert "--job SECONDS" in next_step


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        ({"accounts": ()}, "The account key is wrong"),
        ({"submitters": ()}, "access to all apps"),
        ({"apps": ("other",)}, "no app named pymw"),
        ({"maintenance": True}, "project down for maintenance. Try again"),
        ({"noisy": True}, "`php_admin_flag display_errors off`"),
        ({"own_templates": True}, "remove templates/pymw_in and templates/pymw_out."),
    ],
)
def test_each_setup_problem_is_reported_in_one_line(project, check, changes, text):
    for name, value in changes.items():
        setattr(project, name, value)
    code, output = check()
    assert code == 1
    assert text in output
    assert output.count("\n") == 1
    assert KEY not in output


def test_a_url_without_a_boinc_server_is_reported(check, url):
    code, output = check(where=url.replace("/lab/", "/nothing/"))
    assert code == 1
    assert output.startswith("No BOINC server")


@pytest.fixture
def without_image(monkeypatch, tmp_path):
    """Make the command use a dummy runtime image, so its test task runs without the sandbox."""

    def make(project, app):
        return an_interface(project, tmp_path, app=app)

    monkeypatch.setattr(checkup, "OfficialInterface", make)
    monkeypatch.setattr(checkup, "_RETENTION_WAIT", 0)


def test_the_check_passes_when_a_host_computes_the_test_task(project, check, without_image):
    with VolunteerLoop(project, lambda: None):
        code, output = check("--job", str(round(LONG_TIMEOUT)))
    assert code == 0
    assert "A host computed" in output


@pytest.mark.parametrize("trap", ["deletes_early", "deletes_soon"])
def test_early_deletion_of_outputs_is_reported(project, check, without_image, trap):
    setattr(project, trap, True)
    with VolunteerLoop(project, lambda: None):
        code, output = check("--job", str(round(LONG_TIMEOUT)))
    assert code == 1
    assert "delete_delay_hours in config.xml" in output


def test_a_project_without_hosts_is_reported(check, without_image):
    code, output = check("--job", "1")
    assert code == 1
    assert "No host has picked up" in output


def test_a_project_without_a_validator_is_reported(project, make_master):
    project.validates = False
    master = make_master()
    task = master.submit(jobs.null)
    wait_until(lambda: project.jobs)
    play_all(project)
    interface = master._adapter.interface
    wait_until(lambda: interface.copies(task))
    assert "`sample_trivial_validator --app pymw" in explain_delay(interface.copies(task), "pymw")
