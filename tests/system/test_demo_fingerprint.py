"""Tests that every installation gets the same results from the demo."""

import pytest

from pacman_engine.runtime import expected
from scripts.expected import demo_fingerprint
from tests.live_site import ROOT
from tests.system.determinism.test_reproducible_builds import ADVICE


def test_the_readme_states_the_recorded_fingerprint():
    assert expected.DEMO_FINGERPRINT in (ROOT / "README.md").read_text("utf-8")


@pytest.mark.stack
@pytest.mark.long
def test_the_demo_has_the_recorded_fingerprint(tmp_path):
    assert demo_fingerprint(tmp_path) == expected.DEMO_FINGERPRINT, ADVICE
