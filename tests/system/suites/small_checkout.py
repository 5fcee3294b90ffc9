"""A checkout with a few tiny suites, on which the real runner and the real pytest run."""

import os
import subprocess
import sys
from pathlib import Path

from scripts.suites.definitions import STAGES
from tests.live_site import ROOT

SUITES = """
without_site = ["pytest.ini", "engine", "tests/*.*", "tests/engine"]

[suites.engine]
tests = ["tests/engine"]
site = false

[suites.site]
tests = ["tests/site"]
"""
_SETTINGS = """
[pytest]
addopts = -p tests.suite_plugin -p no:cacheprovider --import-mode=importlib
markers =
    slow
    stack
"""
_TEST = """
import os, pathlib, pytest

{decorator}
def test_it():
    with open("var/calls", "a") as calls:
        calls.write("{name} ")
    {body}
"""


class SmallCheckout:
    def __init__(self, root: Path):
        self.root = root
        self.write("var/calls", "")
        self.write("pytest.ini", _SETTINGS)
        self.write("tests/suites.toml", SUITES)
        for name in ("tests/slow_tests.txt", "tests/nightly_only.txt", "engine/rules", "web/view"):
            self.write(name, "")
        self.add_test("engine")
        self.add_test("site")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def add_test(self, suite, body="assert True", name="", decorator=""):
        name = name or suite
        text = _TEST.format(name=name, body=body, decorator=decorator)
        self.write(f"tests/{suite}/test_{name}.py", text)

    def start(self, *stages, **variables):
        self.write("var/calls", "")
        own = {"PATH": os.environ["PATH"], "PYTHONPATH": str(ROOT)}
        return subprocess.Popen(
            [sys.executable, "-m", "scripts.suites", *(stages or STAGES)],
            cwd=self.root,
            env=own | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"} | variables,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def run(self, *stages, code=0, **variables):
        """Return the names of the tests that ran, and keep what was printed in `output`."""
        with self.start(*stages, **variables) as runner:
            self.output = runner.stdout.read()
        assert runner.returncode == code, self.output
        return sorted((self.root / "var" / "calls").read_text().split())
