"""Tests that a pass is remembered only while it is true, with real processes."""

import os
import signal

import pytest

from scripts.suites.durations import write_slow_list
from scripts.suites.records import Record
from tests.system.suites.small_checkout import SUITES, SmallCheckout

BOTH = ["engine", "site"]
WAIT = 'os.path.exists("var/pipe") and open("var/pipe").read()'


@pytest.fixture
def checkout(tmp_path):
    return SmallCheckout(tmp_path)


def test_only_the_suites_that_can_read_a_changed_file_run_again(checkout):
    assert checkout.run() == BOTH
    activated = f"{checkout.root}/.venv/bin:{os.environ['PATH']}"
    assert checkout.run(PATH=activated) == []
    checkout.write("web/view", "changed")
    assert checkout.run() == ["site"]
    assert "web/view" in checkout.output
    checkout.write("engine/rules", "changed")
    assert checkout.run() == BOTH


@pytest.mark.parametrize("variables", [{"FRESH": "1"}, {"CI": "true"}])
def test_a_fresh_run_uses_no_pass_and_no_saved_database(checkout, variables):
    checkout.run()
    checkout.write("var/saved-databases/old", "")
    assert checkout.run(**variables) == BOTH
    assert not (checkout.root / "var" / "saved-databases").exists()


def test_a_failure_replaces_an_earlier_pass_with_the_same_inputs(checkout):
    checkout.add_test("site", 'assert not os.path.exists("var/ill")')
    checkout.run()
    checkout.write("var/ill", "")
    assert checkout.run(FRESH="1", code=1) == BOTH
    assert checkout.run(code=1) == ["site"]


@pytest.mark.parametrize(
    ("body", "code"),
    [("pytest.skip()", 0), ("os._exit(0)", 1), ("pytest.exit(returncode=0)", 1)],
    ids=["skip", "end of the process", "end of the session"],
)
def test_a_test_that_did_not_finish_is_not_remembered(checkout, body, code):
    checkout.add_test("site", body)
    checkout.run(code=code)
    assert checkout.run(code=code) == ["site"]


def test_a_suite_can_have_its_own_time_limit(checkout):
    checkout.write("tests/suites.toml", f"{SUITES}timeout = 77\n")
    body = 'assert float(request.config.getini("faulthandler_timeout")) == 77'
    checkout.write("tests/site/test_limit.py", f"def test_it(request):\n    {body}\n")
    assert checkout.run() == BOTH


def test_a_file_that_cannot_be_imported_fails_its_suite(checkout):
    checkout.write("tests/site/test_broken.py", "import no_such_module")
    checkout.run(code=1)
    assert "no_such_module" in checkout.output


def test_a_suite_without_the_site_cannot_read_an_undeclared_file(checkout):
    checkout.add_test("engine", 'pathlib.Path("web/view").read_text()')
    checkout.run(code=1)
    assert all(one in checkout.output for one in ("FileNotFoundError", "tests/suites.toml"))


def test_a_chosen_suite_that_the_command_lacks_is_an_error(checkout):
    assert checkout.run("mariadb", "--only", "site", code=1) == []


def test_a_misspelt_stage_is_named(checkout):
    checkout.write("tests/suites.toml", SUITES + 'stages = ["quik"]')
    checkout.run(code=1)
    assert "quik" in checkout.output


def test_an_edit_that_is_undone_during_the_run_leaves_no_pass(checkout):
    checkout.add_test(
        "site", 'for text in ("fixed", ""): pathlib.Path("web/view").write_text(text)'
    )
    checkout.run()
    assert "site" in checkout.run()


def test_a_later_command_runs_only_the_stages_that_are_missing(checkout):
    checkout.add_test("site", name="real", decorator="@pytest.mark.stack")
    checkout.add_test("site", name="long")
    checkout.write("tests/slow_tests.txt", "tests/site/test_long.py::test_it\n")
    assert checkout.run("quick") == BOTH
    assert checkout.run() == ["long", "real"]
    assert checkout.run("slow") == []


def test_a_script_stops_at_its_first_failing_command(checkout):
    script = '[suites.lint]\nstages = ["lint"]\nscript = "test -e web/ok; echo lint >>var/calls"'
    checkout.write("tests/suites.toml", SUITES + script)
    assert checkout.run("lint", code=1) == []
    checkout.write("web/ok", "")
    assert [checkout.run("lint") for _ in range(2)] == [["lint"], []]


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL], ids=["Ctrl-C", "killed"])
def test_an_interrupted_run_continues_where_it_stopped(checkout, number):
    checkout.add_test("site", WAIT)
    checkout.run()
    os.mkfifo(pipe := checkout.root / "var" / "pipe")
    with checkout.start(FRESH="1") as runner, pipe.open("w"):
        next(line for line in runner.stdout if line.startswith("passed"))
        temporary = (checkout.root / "var/suites/site.tmp").resolve(strict=True)
        assert checkout.run("quick", "--dry-run") == []  # It does not wait for the runner.
        runner.send_signal(number)
        assert runner.wait()
        pipe.unlink()
        assert checkout.run() == ["site"]  # It waits for the interrupted suite to end.
    assert not temporary.exists()


def test_the_slow_list_is_written_from_complete_records(checkout):
    checkout.run("quick")
    with pytest.raises(SystemExit):
        write_slow_list(checkout.root)
    checkout.run("slow")
    record = Record.load(checkout.root, "site")
    (name,) = record.test_seconds["quick"]
    record.test_seconds["quick"][name] = 60
    record.save(checkout.root, "site")
    write_slow_list(checkout.root)
    assert checkout.run("slow") == ["site"]
