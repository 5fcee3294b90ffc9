"""Tests for PyMW programs that select the BOINC interface by name on the command line."""

from __future__ import annotations

import hashlib
import runpy
from pathlib import Path

import pytest

from pymw_bridge import InterfaceException, get_interface
from pymw_bridge.interpreter.images import Image
from tests.pymw_bridge.boinc.scripted_hosts import HostLoop

EXAMPLES = Path(__file__).resolve().parents[4] / "examples" / "pymw"


@pytest.fixture
def at_home(project, monkeypatch):
    """The project, set as the default through `PYMW_BOINC_PROJECT`, with a dummy runtime image."""
    image = Image(hashlib.sha256(project.image.read_bytes()).hexdigest(), project.image)
    monkeypatch.setattr(
        "pymw_bridge.boinc.tasks.project_resources.function_image", lambda store: image
    )
    monkeypatch.setenv("PYMW_BOINC_PROJECT", str(project.folder))
    return project


@pytest.mark.parametrize("interface", ["boinc", "fallback"])
def test_pi_is_estimated_by_volunteers(at_home, capsys, interface):
    main = runpy.run_path(str(EXAMPLES / "monte_pi.py"))["main"]
    with HostLoop([at_home.host("ann"), at_home.host("bob")], lambda: None):
        main(["-i", interface, "-t", "4", "-d", "2000"])
    assert capsys.readouterr().out.startswith("pi is about 3.")


def test_without_a_project_the_error_explains_how_to_create_one(tmp_path, monkeypatch):
    monkeypatch.setenv("PYMW_BOINC_PROJECT", str(tmp_path))
    with pytest.raises(InterfaceException, match=r"python -m pymw_bridge\.boinc serve"):
        get_interface("boinc", workers=2)
