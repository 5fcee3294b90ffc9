"""Pytest plugin that gives each test its stage, and runs one suite for `scripts.suites`."""

import json
from collections import defaultdict
from functools import cache
from pathlib import Path

import pytest

from scripts.suites.definitions import PYTHON_STAGES, SERVER_STAGES, Definitions
from tests.isolation import needs_only_python


def pytest_addoption(parser):
    parser.addoption("--suite", help="run only the tests of this suite in tests/suites.toml")
    parser.addoption("--stages", help="the suite's stages, with commas between them")
    parser.addoption("--suite-report", type=Path, help="write the outcomes to this file")


def pytest_configure(config):
    if config.option.suite:
        config.pluginmanager.register(_SuiteRun(config))


@cache
def listed_tests(path):
    lines = path.read_text("utf-8").splitlines()
    return {line for line in lines if line and not line.startswith("#")}


def _is_listed(item, file):
    listed = listed_tests(item.config.rootpath / "tests" / file)
    return item.nodeid in listed or item.nodeid.partition("[")[0] in listed


def pytest_itemcollected(item):
    assert not item.get_closest_marker("slow"), "`make slow-list` decides which tests are slow"
    if _is_listed(item, "slow_tests.txt") or _is_listed(item, "nightly_only.txt"):
        item.add_marker(pytest.mark.slow)


def stage_of(item):
    for marker in ("journey", "numpy", "container", "conda"):
        if item.get_closest_marker(marker):
            return marker
    if not needs_only_python(item):
        return "external"
    if _is_listed(item, "nightly_only.txt"):
        return "nightly"
    return "slow" if item.get_closest_marker("slow") else "quick"


class _SuiteRun:
    def __init__(self, config):
        self.config, self.stages = config, config.option.stages.split(",")
        self.server = next((one for one in self.stages if one in SERVER_STAGES), None)
        self.unfinished, self.seconds = {}, defaultdict(float)
        self.durations, self.outcomes = defaultdict(dict), {"failed": [], "skipped": []}

    def _stage(self, item):
        stage = stage_of(item)
        if not self.server:
            return stage
        return stage in PYTHON_STAGES and item.get_closest_marker("database") and self.server

    def pytest_collection_modifyitems(self, items):
        suite_of = cache(Definitions.read(self.config.rootpath).suite_of)

        def is_wanted(item):
            stage, file = self._stage(item), item.nodeid.partition("::")[0]
            suite = stage in self.stages and suite_of(file, stage)
            return suite and suite.name == self.config.option.suite

        items[:] = filter(is_wanted, items)

    def pytest_collection_finish(self, session):
        self.unfinished = {item.nodeid: self._stage(item) for item in session.items}

    def pytest_collectreport(self, report):
        if not report.passed:
            self.outcomes[report.outcome].append(report.nodeid)

    def pytest_runtest_logreport(self, report):
        self.pytest_collectreport(report)
        self.seconds[report.nodeid] += report.duration
        if report.when == "teardown":
            stage = self.unfinished.pop(report.nodeid)
            if not any(report.nodeid in names for names in self.outcomes.values()):
                self.durations[stage][report.nodeid] = round(self.seconds[report.nodeid], 3)

    def pytest_sessionfinish(self, session):
        if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK
        if self.unfinished and not session.exitstatus:  # as after `pytest.exit(returncode=0)`
            session.exitstatus = pytest.ExitCode.INTERRUPTED
        report = {"durations": self.durations, **self.outcomes}
        self.config.option.suite_report.write_text(json.dumps(report))
