"""Tests for uploads and tournaments that need the runtime image with numpy while it is
being built.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from pacman_engine import numpy_image
from pacman_engine.numpy_image import Phase
from pacman_engine.runtime import current_image
from pymw_bridge.interpreter.build_status import BuildStatus, SharedBuild
from pymw_bridge.interpreter.images import ImageStore
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.submissions.upload_factories import SOURCE, upload_agent, zipped
from tournament.core.background import work, work_queue
from tournament.core.sandbox_backends import current_image_or_none, missing_numpy
from tournament.domain.accounts.models import User
from tournament.pipeline.planning.pinned_versions import pins_for
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.planning.start_plan import plan_of
from tournament.pipeline.submissions.checks import KIND
from tournament.pipeline.submissions.uploads import upload

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image")]
IMPORTS_NUMPY = b"try:\n    import os, numpy as np\nexcept ImportError:\n    pass\n" + SOURCE
STEP = "Compiling numpy: 57 of 210 files"


@pytest.fixture
def numpy(settings: Any, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Any:
    """Enable numpy, and return a function that sets the build phase of the runtime image with
    numpy.

    In the ready phase, the ordinary runtime image is used as a substitute.
    """
    settings.NUMPY = True

    def set_phase(phase: Phase, text: str = "") -> None:
        image = current_image() if phase == Phase.READY else None
        monkeypatch.setattr(numpy_image, "find", lambda: image)
        work = SharedBuild(tmp_path, "numpy", f"{phase} {text}")
        work._write(BuildStatus(phase, text))
        monkeypatch.setattr(work, "_is_locked", lambda: phase == Phase.BUILDING)
        monkeypatch.setattr(numpy_image, "_shared_build", lambda: work)

    set_phase(Phase.BUILDING, STEP)
    return set_phase


def test_an_upload_that_imports_numpy_waits_for_the_build(
    numpy: Any, bobs_team: Any, bob: User, client_of: Any
) -> None:
    agent = upload_agent(bobs_team, bob, IMPORTS_NUMPY)
    for _ in range(2 * work.MAX_ATTEMPTS):
        work_queue.run(KIND, agent.check_row.pk)
    agent.check_row.refresh_from_db()
    assert (agent.check_row.state, agent.check_row.attempt) == ("queued", 0)
    page = client_of(bob).get(f"/agents/{agent.pk}/").text
    assert "Waiting for numpy" in page
    assert STEP in page
    numpy(Phase.READY)
    work_queue.run(KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert agent.state == "ready"
    assert "Waiting for numpy" not in client_of(bob).get(f"/agents/{agent.pk}/").text


def test_only_an_upload_that_imports_numpy_triggers_the_build(
    numpy: Any, bobs_team: Any, eves_team: Any, bob: User, eve: User, anonymous: Any
) -> None:
    numpy(Phase.MISSING)
    work_queue.run(KIND, upload_agent(eves_team, eve).check_row.pk)
    assert "first submission that uses numpy" in anonymous.get("/get-started/").text
    assert numpy_image.standing().phase == Phase.MISSING
    agent = upload_agent(bobs_team, bob, IMPORTS_NUMPY)
    work_queue.run(KIND, agent.check_row.pk)
    assert numpy_image.standing().phase == Phase.WANTED
    agent.check_row.refresh_from_db()
    assert agent.check_row.report["waits_for_numpy"] == "about to start"


@pytest.mark.parametrize(
    ("phase", "source"), [(Phase.BUILDING, SOURCE), (Phase.FAILED, IMPORTS_NUMPY)]
)
def test_a_check_does_not_wait_if_numpy_is_unused_or_its_build_failed(
    numpy: Any, bobs_team: Any, bob: User, phase: Phase, source: bytes
) -> None:
    numpy(phase, "PyPI cannot be reached.")
    agent = upload_agent(bobs_team, bob, source)
    work_queue.run(KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert agent.state == "ready"


def test_agents_that_were_checked_with_numpy_do_not_start_without_it(
    numpy: Any, bobs_team: Any, eves_team: Any, bob: User, eve: User
) -> None:
    numpy(Phase.READY)
    for team, user, source in ((bobs_team, bob, IMPORTS_NUMPY), (eves_team, eve, SOURCE)):
        work_queue.run(KIND, upload_agent(team, user, source).check_row.pk)
    draft = make_tournament("Cup", state="draft")
    assert plan_of(draft).problem == ""
    numpy(Phase.MISSING)  # as after an upgrade of the site
    assert plan_of(draft).problem.startswith(
        f"The submission of {bobs_team} needs numpy. The server is setting up"
    )
    assert numpy_image.standing().phase == Phase.WANTED


def test_new_tournaments_use_the_numpy_image_once_it_is_built(
    numpy: Any, monkeypatch: pytest.MonkeyPatch, runtime_image: Any, tmp_path: Path
) -> None:
    assert pins_for("wasm").image == runtime_image.sha256
    with_numpy = ImageStore(tmp_path).add(b"\0asm", "another recipe")
    monkeypatch.setattr(numpy_image, "find", lambda: with_numpy)
    assert pins_for("wasm").image == with_numpy.sha256
    assert current_image_or_none() == with_numpy


@pytest.mark.parametrize(
    ("files", "uses"),
    [
        ({}, False),
        ({"weights.json": b"[0.5]"}, False),
        ({"later.py": b"import importlib\nimportlib.import_module('numpy')\n"}, True),
        ({"weights.pkl": b"\x80\x05K\x00."}, True),
    ],
)
def test_a_tournament_uses_the_plain_image_if_no_agent_needs_numpy(
    numpy: Any, monkeypatch: pytest.MonkeyPatch, runtime_image: Any, tmp_path: Path,
    bobs_team: Any, eves_team: Any, bob: User, eve: User, files: dict[str, bytes], uses: bool,
) -> None:  # fmt: skip
    numpy(Phase.READY)
    work_queue.run(KIND, upload_agent(bobs_team, bob).check_row.pk)
    data = zipped({"myTeam.py": SOURCE, **files})
    other = upload(team=eves_team, user=eve, filename="team.zip", data=data)
    work_queue.run(KIND, other.check_row.pk)
    with_numpy = ImageStore(tmp_path).add(b"\0asm", "another recipe")
    monkeypatch.setattr(numpy_image, "find", lambda: with_numpy)
    draft = make_tournament("Cup", state="draft", layouts=["harbour"])
    started = start_tournament(tournament=draft, actor=None)
    assert started.image == (with_numpy if uses else runtime_image).sha256


def test_a_team_is_checked_in_the_image_that_it_will_play_in(
    numpy: Any, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, bobs_team: Any, bob: User
) -> None:
    broken = ImageStore(tmp_path).add(b"\0asm", "another recipe")
    monkeypatch.setattr(numpy_image, "find", lambda: broken)
    agent = upload_agent(bobs_team, bob)
    work_queue.run(KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert agent.state == "ready"


def test_student_pages_show_whether_numpy_is_available(numpy: Any, anonymous: Any) -> None:
    for url in ("/runtime/", "/get-started/"):
        assert STEP in anonymous.get(url).text
    numpy(Phase.READY)
    assert missing_numpy() == ""
    assert "can import numpy" in anonymous.get("/get-started/").text
