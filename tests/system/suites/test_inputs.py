"""Tests of what makes a pass stale, and that every test of the project has a suite."""

import pytest

from scripts.suites import inputs
from scripts.suites.definitions import SERVER_STAGES, TEST_STAGES, Definitions, is_in, is_test_file
from scripts.suites.records import MAX_DAYS, Record
from tests.live_site import ROOT
from tests.saved_databases import migrate_once

DEFINITIONS = Definitions.read(ROOT)


def write(path, text=""):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def hashes(root, **variables):
    return inputs.hashes(root, inputs.checkout_files(root), variables)


@pytest.fixture
def root(tmp_path):
    write(tmp_path / "site/web/view.py", 'os.environ["COLOUR"]')
    write(tmp_path / "site/web/link")
    return tmp_path


CHANGES = {
    "content": lambda root: write(root / "site/web/link", "new"),
    "new file": lambda root: write(root / "site/web/empty"),
    "hidden file": lambda root: write(root / ".env"),
    "folder named like the output": lambda root: write(root / "site/var/data"),
    "deletion": lambda root: (root / "site/web/link").unlink(),
    "name": lambda root: (root / "site/web/link").rename(root / "site/web/other"),
    "mode": lambda root: (root / "site/web/link").chmod(0o755),
    "link to a folder": lambda root: (root / "site/more").symlink_to("web"),
    "installed program": lambda root: write(root / "var/conda/installed", "mysql=9"),
}


@pytest.mark.parametrize("change", CHANGES.values(), ids=CHANGES)
def test_a_change_is_noticed(root, change):
    before = hashes(root)
    change(root)
    assert hashes(root) != before


def test_another_version_of_a_package_is_noticed(root, tmp_path_factory, monkeypatch):
    before, packages = hashes(root), tmp_path_factory.mktemp("packages")
    write(packages / "extra-1.dist-info/METADATA", "Name: extra\nVersion: 1\n")
    monkeypatch.syspath_prepend(packages)
    assert hashes(root) != before


def test_output_and_file_times_are_no_inputs(root):
    before = hashes(root)
    for name in ("var/log", ".git/HEAD", "site/__pycache__/view.pyc", "site/web/link"):
        write(root / name)
    assert hashes(root) == before


def test_a_variable_is_an_input_if_the_code_or_a_library_reads_it(root):
    before = hashes(root)
    assert hashes(root, WINDOWID="7") == before
    assert hashes(root, COLOUR="") != before
    assert hashes(root, PYTEST_ADDOPTS="-k one") != before


@pytest.mark.parametrize(
    ("days", "is_kept"), [(MAX_DAYS - 0.1, True), (MAX_DAYS, False), (-1, False)]
)
def test_a_pass_expires(time_machine, days, is_kept):
    record = Record({"docs": "1"}, {"quick": 1e9})
    time_machine.move_to(1e9 + days * 86_400, tick=False)
    record.keep_valid_passes({"docs": "1"})
    assert bool(record.passed) == is_kept


@pytest.mark.parametrize("text", ["", '{"passed": {"qui', "[]", '{"later": 1}'])
def test_a_damaged_record_has_no_pass(tmp_path, text):
    write(tmp_path / "var/suites/web.json", text)
    assert Record.load(tmp_path, "web").passed == {}


def test_every_test_file_has_a_suite_in_every_stage():
    files = [one for one in inputs.checkout_files(ROOT) if is_test_file(one)]
    files = [one for one in files if is_in(one, ["tests"])] + ["tests/new/test_new.py"]
    assert all(DEFINITIONS.suite_of(file, stage) for file in files for stage in TEST_STAGES)
    on_site = [one for one in files if is_in(one, ["tests/tournament"])]
    assert all(DEFINITIONS.suite_of(file, stage) for file in on_site for stage in SERVER_STAGES)


def test_every_declared_path_exists():
    paths = [
        *DEFINITIONS.without_site,
        *(one for suite in DEFINITIONS.suites for one in suite.tests),
    ]
    assert [one for one in paths if not any(ROOT.glob(one))] == []


def test_a_change_to_the_site_leaves_the_bridge_and_the_sandbox_alone():
    for name in ("tournament/__init__.py", "tournament/web/a.py", "templates/a.html", "docs/a.md"):
        assert not is_in(name, DEFINITIONS.without_site)
    for folder in ("pymw_bridge/boinc", "pymw_bridge/interpreter", "system/attacks", "packaging"):
        assert not DEFINITIONS.suite_of(f"tests/{folder}/test_a.py", "external").site


def test_a_database_is_migrated_again_after_any_change_outside_the_web_layer(tmp_path):
    calls = []

    def open_database(edited):
        write(tmp_path / edited, str(len(calls)))
        migrate_once(
            "old", lambda _: calls.append("migrate"), lambda _: calls.append("load"), tmp_path
        )
        return calls[-1]

    assert open_database("tournament/results/totals.py") == "migrate"
    assert open_database("tournament/web/view.py") == "load"
    assert open_database("tournament/results/totals.py") == "migrate"
    assert open_database("tests/system/released/old.tar.xz") == "migrate"
    assert open_database("templates/home.html") == "load"
    assert len(list((tmp_path / "var/saved-databases/old").iterdir())) == 1


def test_a_failed_migration_is_not_saved(tmp_path):
    with pytest.raises(ZeroDivisionError):
        migrate_once("old", lambda _: 1 / 0, pytest.fail, tmp_path)
    migrate_once("old", lambda saved: write(saved / "rows"), pytest.fail, tmp_path)
    assert len([*tmp_path.glob("var/saved-databases/old/*/rows")]) == 1
