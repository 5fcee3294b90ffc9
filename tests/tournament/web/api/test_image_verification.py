"""Tests for `image verify`, which compares a rebuilt runtime image with a site's or a replay's.

The build is replaced by its known result. `test_reproducible_builds.py` runs a real one.
"""

import json
import re
from pathlib import Path

import pytest
from django.utils.html import strip_tags

from pacman_engine.runtime import expected
from tests.pacman_engine.cli.cli_runner import run

PLAY = ("play", "--red", "greedy", "--blue", "greedy", "--length", "4", "--replay", "m.json")


@pytest.fixture(autouse=True)
def builds(runtime_image, tmp_path, monkeypatch):
    """Work in an empty folder, and return a function that sets the result of the next builds."""

    def set_result(data):
        monkeypatch.setattr("pymw_bridge.interpreter.build._build", lambda *_: data)

    monkeypatch.chdir(tmp_path)
    set_result(runtime_image.read())
    return set_result


def test_a_site_is_verified_without_a_login(site_url, runtime_image, builds, capsys):
    for target in (site_url, f"{site_url}/volunteers/", f" <{site_url.partition('//')[2]}/> "):
        assert run("image", "verify", target) == 0
        assert runtime_image.sha256 in capsys.readouterr().out
    builds(b"another image")
    assert run("image", "verify", site_url) == 1
    assert runtime_image.sha256 in capsys.readouterr().out
    assert run("image", "verify", site_url, "--numpy") == 2
    assert "no runtime image with numpy" in capsys.readouterr().err


def test_a_replay_a_file_and_a_sha256_name_an_image(runtime_image, capsys):
    assert run(*PLAY) == 0
    sha256 = runtime_image.sha256
    for target in ("m.json", str(runtime_image.path), sha256, sha256[:12].upper()):
        assert run("image", "verify", target) == 0
    Path("changed").write_bytes(runtime_image.read() + b"\0")
    Path("m.json").write_text(Path("m.json").read_text().replace(sha256, "5" * 64))
    for target in ("m.json", "changed", "5" * 12):
        assert run("image", "verify", target) == 1
    assert "5" * 64 in capsys.readouterr().out


def test_without_a_target_the_recorded_sha256_is_compared(builds, monkeypatch, runtime_image):
    monkeypatch.setattr(expected, "IMAGE", runtime_image.sha256)
    assert run("image", "verify") == 0
    builds(b"another image")
    assert run("image", "verify") == 1


def test_a_target_without_an_image_is_rejected_before_the_build(builds, capsys):
    builds(None)
    assert run(*PLAY, "--sandbox", "none") == 0
    Path("other.json").write_text(json.dumps({"a": 1}))
    for target in ("m.json", "other.json", "missing.json", "missing.wasm", "."):
        assert run("image", "verify", target) == 2
    assert "names no runtime image" in capsys.readouterr().err


def test_the_volunteers_page_leads_to_a_command_that_verifies_the_site(site_url, anonymous):
    assert 'href="/runtime/#rebuild"' in anonymous.get("/volunteer/").text
    section = strip_tags(anonymous.get("/runtime/").text.partition('id="rebuild"')[2])
    (command,) = re.findall(r"pacman-engine (image .*)", section)
    assert run(*command.split()) == 0
